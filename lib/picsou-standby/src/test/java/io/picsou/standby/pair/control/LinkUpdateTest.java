package io.picsou.standby.pair.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.common.connect.MissingEntriesSetting;
import io.picsou.rsm.RsmException;
import io.picsou.standby.pair.check.Tuning;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.planner.Action;
import io.picsou.standby.pair.planner.ConnectorPlanner;
import io.picsou.standby.pair.planner.Goal;
import io.picsou.standby.pair.planner.Journal;
import io.picsou.standby.pair.planner.LinkState;
import io.picsou.standby.pair.rest.RegisteredConnector;
import io.picsou.standby.pair.rest.RegisteredConnector.Task;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What becomes of an edit of the pair file. */
class LinkUpdateTest {
  private static final Map<String, String> FILE =
      Map.of(
          "a.etcd.endpoints", "a0:1",
          "a.topic.sent", "sent",
          "a.topic.received", "received",
          "b.etcd.endpoints", "b0:1",
          "b.picsou.listen", "0.0.0.0:7100-7102",
          "b.picsou.receiving.places", "b:7100-7102",
          "etcd.include.prefixes", "x/,y/",
          "etcd.password", "old-sesame");

  private final LinkModel model = new LinkModel(FILE);

  private static PairLink edited(String edits) {
    Map<String, String> file = new HashMap<>(FILE);
    for (String edit : edits.split(" ", -1)) {
      file.put(edit.substring(0, edit.indexOf('=')), edit.substring(edit.indexOf('=') + 1));
    }
    return LinkModel.link(file);
  }

  private LinkUpdate plan(String edits) throws InterruptedException {
    PairLink link = edited(edits);
    PairWorkers workers = model.workers(link);
    return LinkUpdate.plan(workers, link, workers.find(link));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "a.etcd.endpoints=a9:1 | false",
        "etcd.include.prefixes=y/,x/ | false",
        "picsou.acks=durable | false",
        "picsou.phi=64 | false",
        "picsou.secret=${env:SECRET} | false",
        "a.picsou.tls.cert=a.pem b.picsou.ssl.keystore.location=b.p12 | false",
        "b.picsou.listen=0.0.0.0:7100-7109 | false",
        "b.picsou.listen=0.0.0.0:7200-7202 b.picsou.receiving.places=b:7200-7202 | false",
        "b.etcd.endpoints=b0:1,b1:1,b2:1 | true",
        "topic.creation.default.retention.ms=-1 | true",
        "picsou.receiving.u=0 | true"
      })
  void accepts(String edits, boolean needsHandover) throws InterruptedException {
    LinkUpdate update = plan(edits);
    update.check(false);
    assertThat(update.needsHandover()).isEqualTo(needsHandover);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "etcd.include.prefixes=x/ | picsou connect start pair a b --replace",
        "picsou.strategy=ost | cannot change picsou.strategy",
        "b.picsou.acks=memory b.etcd.endpoints=b0:1,b1:1 | cannot change picsou.acks",
        "a.picsou.phi=64 | without the name of a side",
        "b.picsou.ssl.keystore.location=b.p12 | Give both sides",
        "b.picsou.tls.cert=b.pem | Give both sides",
        "a.picsou.send.window.bytes=40000000 | at least twice",
        "b.etcd.endpoints=b0:1,b1:1,b2:1,b3:1 | a port for each of its 4 receivers",
        "b.picsou.listen=0.0.0.0:7200-7202 | b.picsou.receiving.places the same ports",
        "b.picsou.receiving.places=b:7200-7202 | b.picsou.receiving.places the same ports",
        "a.etcd.endpoints=a0:1,a1:1 | topic sent needs partitions=2",
        "a.etcd.endpoints=a0:1,a1:1 a.topic.sent=wider | set a.command.kafka.bootstrap.servers",
        "b.topic.received=named | topic named needs partitions=1"
      })
  void refuses(String edits, String wayForward) {
    assertThatThrownBy(() -> plan(edits).check(false))
        .isInstanceOf(RsmException.class)
        .hasMessageContainingAll("Nothing was changed", wayForward);
    assertThat(model.changes()).isZero();
  }

  @Test
  void aSinkThatLacksTheSettingToWaitGetsItOnlyWithAHandover() throws InterruptedException {
    String key = MissingEntriesSetting.NAME;
    PairLink any = LinkModel.link(FILE);
    String id = "a-to-b-20260131-235959-3fa2c1";
    PairLink declared = new PairLink(any.pair(), any.from(), any.to(), id, 0, 0, false);
    assertThat(declared.settings(ConnectorRole.WRITER)).doesNotContainKey(key);

    PairLink link = declared.startingAfter(812);
    Map<ConnectorRole, RegisteredConnector> found = new HashMap<>();
    for (ConnectorRole role : ConnectorRole.values()) {
      Map<String, String> settings = link.settings(role);
      settings.putAll(Tuning.all(link, role));
      if (role == ConnectorRole.SENDER) {
        settings.remove(key);
      }
      found.put(role, RegisteredConnector.stopped(link.name(role), settings));
    }

    LinkUpdate update = LinkUpdate.plan(model.workers(link), link, found);
    assertThat(update.settings(ConnectorRole.WRITER)).containsEntry(key, "wait");
    assertThat(update.settings(ConnectorRole.SENDER)).doesNotContainKey(key);
    assertThat(update.withHandover().settings(ConnectorRole.SENDER)).containsEntry(key, "wait");
  }

  @Test
  void aDryRunShowsTheChangesWithoutSecrets() throws InterruptedException {
    plan("a.etcd.endpoints=a0:1,a1:1 a.topic.sent=wider etcd.password=new-sesame"
            + " producer.override.sasl.jaas.config=sesame producer.override.ssl.keystore.key=sesame"
            + " picsou.ssl.keystore.key=sesame picsou.ssl.keystore.certificate.chain=sesame"
            + " picsou.ssl.key.password=sesame picsou.ssl.truststore.certificates=sesame"
            + " b.etcd.password=${env:PASSWORD}")
        .describe();

    assertThat(String.join("\n", model.output()))
        .contains(
            "Would hand the link over",
            "Would change in a-to-b-etcd-source: tasks.max from '1' to '2'.",
            "etcd.password from '[hidden]' to '${env:PASSWORD}'",
            "a.topic.received must also name a topic with partitions=2")
        .doesNotContain("sesame");
    assertThat(model.changes()).isZero();
  }

  @Test
  void aLinkKeepsTheReplicationFactorThatWasChosenForItsTopics() throws InterruptedException {
    model.settings(ConnectorRole.RECEIVER).put("topic.creation.default.replication.factor", "3");
    model.settings(ConnectorRole.RECEIVER).put("topic.creation.default.min.insync.replicas", "2");
    assertThat(plan("picsou.phi=64").needsHandover()).isFalse();
    assertThat(plan("b.topic.creation.default.replication.factor=4").needsHandover()).isTrue();
  }

  @Test
  void aHandoverWarnsIfItsTopicsLoseTheirReplicationFactor() throws InterruptedException {
    String factor = "topic.creation.default.replication.factor";
    model.settings(ConnectorRole.RECEIVER).put(factor, "3");

    plan("picsou.receiving.u=0 b." + factor + "=3 b.topic.creation.default.min.insync.replicas=2");
    assertThat(model.output()).isEmpty();
    plan("picsou.receiving.u=0");
    assertThat(model.output()).anyMatch(line -> line.contains("To keep 3, set b." + factor));
    assertThat(model.output()).anyMatch(line -> line.contains("cannot be checked"));
  }

  @ParameterizedTest
  @CsvSource({"1, false, true", "1, true, false", "2, true, true"})
  void aPlannedFailoverMovesTasksOnlyIfMostAreLost(int lost, boolean isEnding, boolean moves)
      throws InterruptedException {
    PairLink link = LinkModel.link(FILE);
    PairWorkers workers = model.workers(link);
    Map<ConnectorRole, RegisteredConnector> found = workers.find(link);
    RegisteredConnector sink = found.get(ConnectorRole.WRITER);
    List<Task> tasks =
        IntStream.range(0, 3)
            .mapToObj(id -> new Task(id, "w" + id, id < lost ? "UNASSIGNED" : "RUNNING", null))
            .toList();
    found.put(
        ConnectorRole.WRITER,
        new RegisteredConnector(sink.name(), sink.settings(), sink.instance(), tasks));

    LinkState state =
        new LinkState(found, Map.of(), Map.of(), 0, Map.of(), false, Duration.ZERO, false);
    Goal goal =
        LinkUpdate.plan(workers, link, found)
            .running(isEnding ? Goal.Move.IF_HALF_ARE_LOST : Goal.Move.IF_ANY_IS_LOST);
    assertThat(ConnectorPlanner.next(goal, state, Journal.begin(state, Duration.ZERO)))
        .isEqualTo(
            moves ? new Action.Call(Action.Operation.STOP, ConnectorRole.WRITER) : Action.REACHED);
  }

  /** Connect may report the failure of the old tasks even after it has replaced them. */
  @Test
  void aFailedConnectorWhoseSettingsChangeIsStoppedAndResumed() throws InterruptedException {
    model.failSinkWith("etcd.password", "old-sesame");
    PairLink link = edited("b.etcd.password=new-sesame");
    Goal goal = plan("b.etcd.password=new-sesame").running(Goal.Move.IF_ANY_IS_LOST);

    assertThat(model.reconciler(link).run(goal, model)).isEqualTo(Action.REACHED);

    assertThat(model.slowRequests())
        .filteredOn(request -> request.contains(link.name(ConnectorRole.WRITER)))
        .map(request -> request.substring(request.lastIndexOf('/') + 1))
        .containsSubsequence("config", "stop", "resume");
  }
}
