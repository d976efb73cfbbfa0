package io.picsou.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.cli.connect.pair.ConnectMirror;
import io.picsou.cli.connect.pair.ConnectorRole;
import io.picsou.cli.rest.RegisteredConnector;
import io.picsou.cli.rest.RegisteredConnector.Task;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each letter is the worker of one task, and a hyphen is a task without a worker. */
class PlacementTest {
  private static RegisteredConnector on(String workers, String quorum) {
    List<Task> tasks =
        workers
            .chars()
            .mapToObj(
                each -> new Task(0, "" + (char) each, each == '-' ? "UNASSIGNED" : "RUNNING", null))
            .toList();
    return new RegisteredConnector(
        "c", Map.of(ConnectMirror.ACK_QUORUM, quorum), tasks.get(0), tasks);
  }

  @ParameterizedTest
  @CsvSource({
    "xyz, xyz, one, true, ''",
    "xyz, xyz, standard, true, ''",
    "xxy, yzz, standard, false, x",
    "xxy, xyz, one, true, x",
    "xxx, yyz, one, false, x",
    "xyz, yyy, one, false, y",
    "x--, x--, one, false, x",
    "---, xyz, one, , ''"
  })
  void namesTheWorkersThatTheCopyDependsOn(
      String receivers, String sinks, String quorum, Boolean survives, String named) {
    Placement placement =
        new Placement(
            LinkModel.link(Map.of("a.etcd.endpoints", "a0,a1,a2", "b.etcd.endpoints", "b0,b1,b2")),
            Map.of(
                ConnectorRole.ETCD_SOURCE,
                on("pqr", ""),
                ConnectorRole.PICSOU_SINK,
                on("pqr", quorum),
                ConnectorRole.PICSOU_SOURCE,
                on(receivers, ""),
                ConnectorRole.ETCD_SINK,
                on(sinks, "")));
    assertThat(placement.survives()).isEqualTo(survives);
    assertThat(placement.risks())
        .hasSize(named.length())
        .allMatch(risk -> risk.text().startsWith("b: worker " + named));
  }
}
