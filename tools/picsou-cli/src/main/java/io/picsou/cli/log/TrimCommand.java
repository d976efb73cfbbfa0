package io.picsou.cli.log;

import io.picsou.rsm.file.LogFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code picsou log trim}. */
@Command(
    name = "trim",
    description = {
      "Deletes the oldest segments of a log, while its writer and its readers keep running.",
      "Only whole segments are deleted, and never the last one. The command does not know how far"
          + " readers have come. A reader that needs a deleted entry fails."
    })
final class TrimCommand implements Callable<Integer> {
  @Parameters(paramLabel = "DIRECTORY", description = "The directory of segments.")
  private Path log;

  @Option(
      names = "--before",
      paramLabel = "SEQUENCE",
      description = "Keep this entry and all later ones.")
  private Long before;

  @Option(names = "--keep-bytes", paramLabel = "N", description = "Keep at least this many bytes.")
  private Long keepBytes;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    long firstKept = before == null ? Long.MAX_VALUE : before;
    long bytes = keepBytes == null ? 0 : keepBytes;
    if ((before == null && keepBytes == null) || firstKept < 1 || bytes < 0) {
      throw new ParameterException(
          spec.commandLine(), "give --before (at least 1), --keep-bytes (at least 0), or both");
    }
    long oldFirst = LogFiles.first(log);
    long first = LogFiles.trim(log, firstKept, bytes);
    String deleted = first == oldFirst ? "nothing" : "entries " + oldFirst + " to " + (first - 1);
    spec.commandLine()
        .getOut()
        .println(log + ": deleted " + deleted + "; the log starts at entry " + first);
    return ExitCode.OK;
  }
}
