package io.picsou.cli.log;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.json.JsonMapper;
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
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code picsou log stat}. */
@Command(
    name = "stat",
    description = {
      "Summarizes a log file: the number of entries, their sizes, and a digest that is equal"
          + " for equal logs.",
      "For a text copy, it covers the lines up to the checkpoint. The digest is that of their bytes."
    })
final class StatCommand implements Callable<Integer> {
  /**
   * The form of {@code --json}.
   *
   * @param unread the bytes of a text copy after its checkpoint
   */
  private record Statistics(
      String file,
      long entries,
      long first,
      long last,
      long bytes,
      long smallest,
      long largest,
      String sha256,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) long unread,
      String problem) {
    static Statistics of(Path file, LogReport report) {
      String problem =
          report
              .damage()
              .map(Throwable::getMessage)
              .orElse(report.tornTail().map(Object::toString).orElse(null));
      return new Statistics(
          file.toString(),
          report.entries(),
          report.first(),
          report.last(),
          report.recordBytes(),
          report.smallest(),
          report.largest(),
          report.sha256(),
          0,
          problem);
    }

    static Statistics of(Path file, TextReport report) {
      return new Statistics(
          file.toString(),
          report.lines(),
          report.first(),
          report.last(),
          report.bytes(),
          report.smallest(),
          report.largest(),
          report.sha256(),
          report.bytesAfterCheckpoint(),
          report.problem().orElse(null));
    }
  }

  @Mixin private InspectedLog log;

  @Option(names = "--json", description = "Print one JSON object.")
  private boolean json;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    Statistics statistics =
        log.isText()
            ? Statistics.of(log.file(), LogFiles.verifyText(log.file()))
            : Statistics.of(log.file(), log.verifyRecords());
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(JsonMapper.builder().build().writeValueAsString(statistics));
    } else {
      print(statistics, out);
    }
    return statistics.problem() == null ? ExitCode.OK : ExitCode.SOFTWARE;
  }

  private static void print(Statistics statistics, PrintWriter out) {
    out.println("entries   " + statistics.entries());
    out.println("first     " + statistics.first());
    out.println("last      " + statistics.last());
    out.println("bytes     " + statistics.bytes());
    out.println("smallest  " + statistics.smallest());
    out.println("largest   " + statistics.largest());
    out.println("sha256    " + statistics.sha256());
    if (statistics.unread() > 0) {
      out.println("unread    " + statistics.unread() + " bytes after the checkpoint");
    }
    if (statistics.problem() != null) {
      out.println("problem   " + statistics.problem());
    }
  }
}
