package io.picsou.cli.status;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.picsou.standby.pair.rest.RegisteredConnector;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * The result of {@code picsou connect status}. The component names are those of its JSON output. A
 * value that is unknown is null.
 *
 * @param copiedPercent how much of an incomplete copy is done
 * @param risks one sentence for each worker whose loss would stop or pause the copy
 * @param warnings dangers that do not affect replication yet
 */
public record PairReport(
    String primary,
    String standby,
    Double ageSeconds,
    Integer copiedPercent,
    Boolean survivesWorkerLoss,
    List<String> problems,
    List<String> risks,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> warnings) {
  /** Returns what {@code picsou status} reports about connectors without their metrics. */
  public static List<String> problemsOf(Collection<RegisteredConnector> connectors) {
    List<String> problems = new ArrayList<>();
    for (RegisteredConnector each : connectors) {
      if (ConnectorReader.kind(each) != null) {
        Verdict.addFailures(
            ConnectorReader.connector(each, "", CommittedOffsets.UNKNOWN), problems);
      }
    }
    return problems;
  }

  public void print(PrintWriter out) {
    out.println(primary == null ? "The primary is unknown." : "The primary is " + primary + ".");
    out.println(
        standby == null
            ? "No standby was found."
            : new CopyStatus(primary + " in " + standby, ageSeconds).sentence());
    if (copiedPercent != null) {
      out.println(copiedPercent + "% of the keys are copied.");
    }
    if (survivesWorkerLoss == null) {
      out.println("It is unknown whether the copy would survive the loss of any one worker.");
    } else if (survivesWorkerLoss) {
      out.println("The copy would survive the loss of any one worker.");
    } else {
      out.println("The loss of one worker can stop the copy.");
    }
    Stream.concat(problems.stream(), risks.stream())
        .forEach(each -> out.println("* " + StatusText.printable(each)));
    warnings.forEach(each -> out.println("warning: " + StatusText.printable(each)));
    out.flush();
  }
}
