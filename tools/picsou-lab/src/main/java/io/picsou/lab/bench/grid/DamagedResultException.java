package io.picsou.lab.bench.grid;

import java.nio.file.Path;

/** A result file that cannot be used. */
final class DamagedResultException extends Exception {
  private static final long serialVersionUID = 1L;

  private final String reason;

  DamagedResultException(Path file, String reason) {
    super(file.getFileName() + " is damaged: " + reason);
    this.reason = reason;
  }

  /** Returns the problem, without the name of the file. */
  String reason() {
    return reason;
  }
}
