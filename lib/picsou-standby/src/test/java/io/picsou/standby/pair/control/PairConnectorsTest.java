package io.picsou.standby.pair.control;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.PairSide;
import io.picsou.standby.pair.rest.RegisteredConnector;
import io.picsou.standby.pair.rest.RegisteredConnector.Task;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which connectors a pair may remove if no role record names their link. */
class PairConnectorsTest {
  private static final PairLink OWN = link("own", "own");

  private static PairLink link(String etcd, String receivers) {
    return LinkModel.link(
        Map.of(
            "a.etcd.endpoints",
            etcd + "-a:1",
            "b.etcd.endpoints",
            etcd + "-b:1",
            "b.picsou.listen",
            "0.0.0.0:7100",
            "b.picsou.receiving.places",
            receivers + ":7100"));
  }

  private static boolean areForeign(
      PairLink creator, Set<ConnectorRole> roles, PairSide side, String state) {
    Task instance = new Task(0, "worker", state, null);
    Map<ConnectorRole, RegisteredConnector> found = new EnumMap<>(ConnectorRole.class);
    for (ConnectorRole role : roles) {
      if (OWN.sideOf(role).equals(side)) {
        found.put(
            role,
            new RegisteredConnector(
                creator.name(role), creator.settings(role), instance, List.of()));
      }
    }
    return new PairConnectors(OWN, side, found).areForeign(Set.of());
  }

  /** A creation that overlaps with a removal can leave any subset. */
  @Test
  void everySubsetOfNewConnectorsBelongsToTheirPair() {
    for (Set<ConnectorRole> left : Sets.powerSet(EnumSet.allOf(ConnectorRole.class))) {
      for (PairSide side : List.of(OWN.from(), OWN.to())) {
        assertThat(areForeign(OWN, left, side, "STOPPED"))
            .as("%s at %s", left, side.name())
            .isFalse();
      }
    }
  }

  /** Pairs that share workers have the same receiver addresses by default. */
  @ParameterizedTest
  @CsvSource({"SENDER, READER", "RECEIVER, WRITER"})
  void connectorsOfAnotherPairAreForeign(ConnectorRole link, ConnectorRole etcd) {
    PairSide side = OWN.sideOf(link);
    PairLink onSameWorkers = link("other", "own");

    assertThat(areForeign(onSameWorkers, Set.of(link, etcd), side, "STOPPED")).isTrue();
    assertThat(areForeign(onSameWorkers, Set.of(etcd), side, "STOPPED")).isTrue();
    assertThat(areForeign(onSameWorkers, Set.of(link), side, "RUNNING")).isTrue();
    assertThat(areForeign(link("other", "other"), Set.of(link), side, "STOPPED")).isTrue();
  }
}
