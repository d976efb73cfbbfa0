package io.picsou.rsm.file;

import io.picsou.rsm.RsmException;
import java.nio.file.Path;

/** Thrown if a file is no log of records, and has no checkpoint that gives its format. */
public final class UnknownFormatException extends RsmException {
  private static final long serialVersionUID = 1L;

  UnknownFormatException(Path path) {
    super(
        "%s is not a Picsou log file (wrong bytes at its start); check file.path. For a text or JSON Lines file, set file.format=lines in the connector"
            .formatted(path),
        false,
        null);
  }
}
