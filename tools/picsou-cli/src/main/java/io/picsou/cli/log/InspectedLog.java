package io.picsou.cli.log;

import io.picsou.rsm.RsmException;
import io.picsou.rsm.file.LogFiles;
import io.picsou.rsm.file.LogReport;
import io.picsou.rsm.file.UnknownFormatException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that name a log and its format, for the commands that read both formats. */
final class InspectedLog {
  /** The values of {@code file.format}. */
  enum Format {
    RECORDS,
    LINES;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Parameters(paramLabel = "FILE", description = "The log file, or the directory of segments.")
  private Path file;

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description =
          "How the file stores entries: records or lines. Default: lines if it has the checkpoint"
              + " of a text copy, and otherwise records")
  private Format format;

  Path file() {
    return file;
  }

  boolean isText() throws IOException {
    return format == null ? LogFiles.isTextCopy(file) : format == Format.LINES;
  }

  LogReport verifyRecords() {
    try {
      return LogFiles.verify(file);
    } catch (UnknownFormatException e) {
      throw RsmException.fatal(
          file
              + " is not a Picsou log file (wrong bytes at its start), and has no checkpoint that"
              + " gives its format. If it is text, pass --format lines.");
    }
  }
}
