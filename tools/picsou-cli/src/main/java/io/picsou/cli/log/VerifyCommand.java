package io.picsou.cli.log;

import io.picsou.rsm.file.LogFiles;
import io.picsou.rsm.file.LogReport;
import io.picsou.rsm.file.TextReport;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code picsou log verify}. */
@Command(
    name = "verify",
    description = {
      "Checks every record of a log file, or a text copy against its checkpoint.",
      "Each record has a length, a checksum and a sequence number. Lines have none, so for text it"
          + " checks their number, and a checksum of the start and the end of the last file. Without"
          + " a checkpoint, it checks only that no file ends within a line, and that no segment is missing.",
      "Exits with 0 if these checks pass, and with 1 if the log has a torn tail or is corrupt."
    })
final class VerifyCommand implements Callable<Integer> {
  @Mixin private InspectedLog log;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    return log.isText() ? verifyText(log.file()) : verifyRecords(log.file());
  }

  private int verifyText(Path file) throws IOException {
    TextReport report = LogFiles.verifyText(file);
    if (report.problem().isPresent()) {
      spec.commandLine().getErr().println(report.problem().get());
      return ExitCode.SOFTWARE;
    }
    PrintWriter out = spec.commandLine().getOut();
    String lines =
        report.lines() + " lines" + (report.first() > 1 ? " from line " + report.first() : "");
    if (!report.hasCheckpoint()) {
      out.println(file + ": " + lines + ", all complete");
      out.println("It has no valid checkpoint, so a changed or missing line would go unnoticed.");
      return ExitCode.OK;
    }
    out.println(file + ": " + lines + ", as its checkpoint says");
    if (report.bytesAfterCheckpoint() > 0) {
      out.println(
          "The %s bytes after the checkpoint were not checked. A running or killed sink leaves such bytes."
              .formatted(report.bytesAfterCheckpoint()));
    }
    out.println(
        "Lines have no checksums, so a change in the middle can go unnoticed. For a pair, picsou"
            + " connect verify compares the copy with its log.");
    return ExitCode.OK;
  }

  private int verifyRecords(Path file) {
    LogReport report = log.verifyRecords();
    if (report.isIntact()) {
      spec.commandLine().getOut().println(file + ": intact, " + report.entries() + " entries");
      return ExitCode.OK;
    }
    PrintWriter err = spec.commandLine().getErr();
    report.tornTail().ifPresent(tail -> err.println(file + ": " + tail));
    report.damage().ifPresent(damage -> err.println(damage.getMessage()));
    err.println(file + ": the " + report.entries() + " entries before that are intact");
    return ExitCode.SOFTWARE;
  }
}
