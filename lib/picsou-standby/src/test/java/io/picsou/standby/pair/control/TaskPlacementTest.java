package io.picsou.standby.pair.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.common.connect.PathReport;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.rest.RegisteredConnector;
import io.picsou.standby.pair.rest.RegisteredConnector.Task;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each letter is the worker of one task, and a hyphen is a task without a worker. */
class TaskPlacementTest {
  private static RegisteredConnector on(String workers, String quorum) {
    List<Task> tasks =
        IntStream.range(0, workers.length())
            .mapToObj(id ->
                new Task(
                    id,
                    "" + workers.charAt(id),
                    workers.charAt(id) == '-' ? "UNASSIGNED" : "RUNNING",
                    null))
            .toList();
    return new RegisteredConnector("c", Map.of(PairLink.ACK_QUORUM, quorum), tasks.get(0), tasks);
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
    TaskPlacement placement = placement(receivers, sinks, quorum, "111111111");

    assertThat(placement.survives()).isEqualTo(survives);
    assertThat(placement.risks())
        .hasSize(named.length())
        .allMatch(risk -> risk.text().startsWith("b: worker " + named));
  }

  @ParameterizedTest
  @CsvSource({
    "000000111, one, false, b: worker z",
    "100100100, one, false, a: worker p",
    "000111111, standard, false, b: worker y",
    "000111111, one, , receiver 0 on worker x",
    "000000000, one, , receiver 2 on worker z",
    "111111, one, , []",
    "'', one, , []"
  })
  void promisesNothingUnlessAllPathsAreConnected(
      String paths, String quorum, Boolean survives, String risk) {
    TaskPlacement placement = placement("xyz", "xyz", quorum, paths);
    assertThat(placement.survives()).isEqualTo(survives);
    assertThat(placement.risks().toString()).contains(risk);
    assertThat(placement.missingReports().isPresent()).isEqualTo(paths.length() < 9);
  }

  /** The paths have three digits for each receiver that reports: 1 for each connected sender. */
  private static TaskPlacement placement(
      String receivers, String sinks, String quorum, String paths) {
    return new TaskPlacement(
        LinkModel.link(Map.of("a.etcd.endpoints", "a0,a1,a2", "b.etcd.endpoints", "b0,b1,b2")),
        Map.of(
            ConnectorRole.READER,
            on("pqr", ""),
            ConnectorRole.SENDER,
            on("pqr", quorum),
            ConnectorRole.RECEIVER,
            on(receivers, ""),
            ConnectorRole.WRITER,
            on(sinks, "")),
        new LinkPaths(
            IntStream.range(0, paths.length())
                .mapToObj(i -> new PathReport(i % 3, i / 3, paths.charAt(i) == '1'))
                .collect(Collectors.toSet())));
  }
}
