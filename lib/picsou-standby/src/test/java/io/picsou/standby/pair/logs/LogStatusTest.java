package io.picsou.standby.pair.logs;

import static io.picsou.standby.pair.model.ConnectorRole.READER;
import static io.picsou.standby.pair.model.ConnectorRole.RECEIVER;
import static io.picsou.standby.pair.model.ConnectorRole.SENDER;
import static io.picsou.standby.pair.model.ConnectorRole.WRITER;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.common.connect.WorkerMessage;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.LogAndCopy;
import io.picsou.standby.pair.model.Pair;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.PairSide;
import io.picsou.standby.pair.rest.RegisteredConnector;
import io.picsou.standby.pair.rest.RegisteredConnector.Task;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LogStatusTest {
  private final PairLink link =
      new LogAndCopy(
              new Pair("pair", List.of(side("a", "log.path"), side("b", "copy.path")), Map.of()))
          .newLink();
  private final Map<ConnectorRole, RegisteredConnector> connectors =
      new EnumMap<>(ConnectorRole.class);
  private final List<WorkerMessage> beans = new ArrayList<>();

  private static PairSide side(String name, String path) {
    return new PairSide(name, Map.of("workers", name, path, "{replica}", "rsm.replicas", "3"));
  }

  @BeforeEach
  void runAllConnectors() {
    Task task = new Task(0, "worker", "RUNNING", null);
    for (ConnectorRole role : ConnectorRole.values()) {
      connectors.put(
          role, new RegisteredConnector(link.name(role), link.settings(role), task, List.of(task)));
    }
  }

  private void at(ConnectorRole role, long... entries) {
    String type = role == RECEIVER ? "receiver" : role.isSource() ? "source" : "sink";
    for (int replica = 0; replica < entries.length; replica++) {
      add(
          "type=%s&connector=%s&partition=%s&replica=%3$s&LastEntry=%s&LagSeconds=0.0"
              .formatted(type, link.name(role), replica, entries[replica]));
    }
  }

  private void atTheEnd(ConnectorRole... roles) {
    List.of(roles).forEach(role -> at(role, 10, 10, 10));
  }

  private void add(String bean) {
    beans.add(WorkerMessage.parse(bean));
  }

  private LogStatus status() {
    return new LogStatus(new LinkView(link, connectors, beans, List.of()));
  }

  @Test
  void theSlowestCopyIsComparedWithTheMajorityOfTheReaders() {
    atTheEnd(SENDER, RECEIVER);
    at(READER, 10, 99, 3);
    at(WRITER, 10, 6, 9);

    assertThat(status().problems()).isEmpty();
    assertThat(status().lag()).isEqualTo("The copy at b is 4 lines behind the log at a.");
  }

  @Test
  void aCopyThatIsLongerThanTheLogIsNotUpToDate() {
    atTheEnd(READER, SENDER, RECEIVER);
    at(WRITER, 10, 12, 10);

    assertThat(status().problems()).singleElement().asString().contains("Copy 1 has 12 lines");
  }

  /** Returns the status of a link that has copied all that was read. */
  private LogStatus reading(long entries, long unreadBytes, long ends) {
    beans.clear();
    for (ConnectorRole role : List.of(SENDER, RECEIVER, WRITER)) {
      at(role, entries, entries, entries);
    }
    for (int replica = 0; replica < 3; replica++) {
      add(
          "type=source&connector=%s&partition=%s&LastEntry=%s&EntryAtEnd=%3$s&LagBytes=%s&EndsReached=%s"
              .formatted(link.name(READER), replica, entries, unreadBytes, ends));
    }
    return status();
  }

  @Test
  void onlyTheReadersEndABacklogWhateverItsSizeSeemsToBe() {
    CatchUpTarget target = new CatchUpTarget();
    long entries = 0;
    for (long unreadBytes : new long[] {10, 5_000_000, 9_000_000, 100}) {
      LogStatus status = reading(++entries, unreadBytes, 0);
      assertThat(target.advance(status)).isTrue();
      assertThat(target.isReached(status)).isFalse();
    }
    assertThat(target.advance(status())).isFalse();

    target.advance(reading(8, 100, 1));
    assertThat(target.isReached(status())).isFalse();
    target.advance(reading(9, 100, 2));
    assertThat(target.isReached(reading(8, 100, 2))).isFalse();
    assertThat(target.isReached(reading(9, 100, 2))).isTrue();
  }

  @Test
  void endsFromBeforeTheWaitDoNotCountAndARestartedReaderDoes() {
    CatchUpTarget target = new CatchUpTarget();
    target.advance(reading(5, 0, 70));
    target.advance(reading(5, 0, 1));
    assertThat(target.isKnown()).isFalse();

    target.advance(reading(5, 0, 3));
    assertThat(target.isReached(status())).isTrue();
  }

  @ParameterizedTest
  @EnumSource(ConnectorRole.class)
  void tasksWithEarlierSettingsDoNotCount(ConnectorRole role) {
    Task task = new Task(0, "worker", "RUNNING", null);
    Map<String, String> changed = PairLink.revised(link.settings(role));
    connectors.put(role, new RegisteredConnector(link.name(role), changed, task, List.of(task)));
    atTheEnd(READER, SENDER, RECEIVER, WRITER);
    String position = "type=position&name=" + link.name(role);
    add(position + "&partition=0&Revision=1");
    add(position + "&partition=1&Revision=0");
    add("type=stall&partition=1&Reason=outdated&connector=" + link.name(role));

    assertThat(status().view().replicas(role)).containsOnlyKeys(0);
    assertThat(status().problems()).singleElement().asString().doesNotContain("outdated");
  }

  @Test
  void anEmptyLogNeedsNoTopic() {
    at(READER, 0, 0, 0);
    at(RECEIVER, 0, 0, 0);

    assertThat(status().problems()).isEmpty();
  }

  @Test
  void aTopicThatShouldExistIsNamed() {
    atTheEnd(READER, SENDER, RECEIVER);

    assertThat(status().problems()).singleElement().asString().contains(link.topic(WRITER));
  }

  @Test
  void aSenderWithoutReceiversIsNamedAlthoughNothingIsBehind() {
    atTheEnd(READER, SENDER, RECEIVER, WRITER);
    add("type=sender-peer&replica=1&peer=receiver-0&Connected=0&State=refused");

    assertThat(status().problems())
        .containsExactly("Replica 1 of a-to-b-sender does not reach receiver 0 at b: refused");
  }

  @Test
  void aCauseHidesItsSymptoms() {
    atTheEnd(READER, SENDER, WRITER);
    add("type=sender-peer&replica=1&peer=receiver-0&Connected=0&State=refused");
    connectors.put(
        RECEIVER, RegisteredConnector.stopped(link.name(RECEIVER), link.settings(RECEIVER)));

    assertThat(status().problems()).singleElement().asString().contains("receiver is stopped");
  }

  @Test
  void theEarliestReportOfADifferenceCounts() {
    atTheEnd(READER, SENDER, RECEIVER, WRITER);
    add("type=receiver-peer&peer=sender-1&DifferingEntry=9&Difference=late");
    add("type=receiver-peer&peer=sender-1&DifferingEntry=5&Difference=early");

    assertThat(status().problems()).containsExactly("early");
  }
}
