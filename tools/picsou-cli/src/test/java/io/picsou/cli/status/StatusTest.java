package io.picsou.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.cli.status.ConnectorStatus.Flow;
import io.picsou.cli.status.WorkerJmx.Bean;
import io.picsou.standby.pair.rest.RegisteredConnector.Task;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The verdicts that follow from the connectors' JMX metrics. */
class StatusTest {
  private static final ConnectorStatus READER =
      connector("reader", "EtcdSource", new Flow("a", null, null, "k1", "sent", false));
  private static final ConnectorStatus RECEIVER =
      connector("receiver", "PicsouSource", new Flow("a", "l", null, "k2", "log", false));
  private static final ConnectorStatus SINK =
      connector("sink", "EtcdSink", new Flow(null, null, null, "k2", "log", false));
  private static final Bean PEER =
      new Bean(
          "sender-peer",
          Map.of("link", "l", "replica", "0", "peer", "receiver-0"),
          Map.of("Connected", 0L));

  private static ConnectorStatus connector(String name, String kind, Flow flow) {
    return new ConnectorStatus(
        name,
        kind,
        "w0:8083",
        "RUNNING",
        List.of(new Task(0, "w0:8083", "RUNNING", null)),
        flow,
        CommittedOffsets.UNKNOWN,
        List.of());
  }

  private static Bean task(String connector) {
    return new Bean("task", Map.of("connector", connector, "task", "0"), Map.of());
  }

  private static Bean sink(int partition, long entry, Map<String, Object> more) {
    Map<String, Object> metrics = new HashMap<>(more);
    metrics.put("LastEntry", entry);
    return new Bean("sink", Map.of("connector", "sink", "partition", "" + partition), metrics);
  }

  private static Bean source(String connector, long entry) {
    return new Bean(
        "source",
        Map.of("connector", connector, "partition", "0"),
        Map.of("LastEntry", entry, "SecondsSinceSuccess", 0.1));
  }

  private static Bean receiver(long entry) {
    return new Bean(
        "receiver",
        Map.of("link", "l", "replica", "0"),
        Map.of("LastEntry", entry, "LagEntries", 0L));
  }

  private static Bean difference(int receiver, long entry) {
    return new Bean(
        "receiver-peer",
        Map.of("link", "l", "replica", "" + receiver, "peer", "sender-1"),
        Map.of("DifferingEntry", entry, "Difference", "It differs near entry " + entry));
  }

  @Test
  void aDifferingLogIsReportedOnceWithItsEarliestEntry() {
    List<Bean> beans = List.of(difference(0, 1_281), difference(1, 1_001), difference(2, 0));
    Status status = new Status(List.of(RECEIVER), beans, List.of());

    assertThat(Verdict.of(status, new Verdict.Limits(100, 60, 60)).problems())
        .containsExactly("It differs near entry 1001");
  }

  private static List<String> problems(Map<String, Object> metrics) {
    Status status = new Status(List.of(SINK), List.of(sink(0, 9, metrics)), List.of());
    return Verdict.of(status, new Verdict.Limits(100, 60, 60)).problems();
  }

  private static List<String> unknown(ConnectorStatus sink, Bean... beans) {
    Status status = new Status(List.of(sink), List.of(beans), List.of());
    return Verdict.of(status, new Verdict.Limits(100, 60, 60)).unknown();
  }

  @Test
  void aSinkWithoutMetricsIsNamedWithItsTopic() {
    ConnectorStatus idle = SINK.withUnreadTopics(List.of("log"));

    assertThat(unknown(idle, task("sink")))
        .containsExactly(
            "sink has read nothing from the topic log, and no Picsou source there writes to it."
                + " Check its setting topics.");
    assertThat(unknown(SINK, task("sink")))
        .containsExactly("sink reports no metrics for the topic log yet.");
    assertThat(unknown(idle, task("sink"), sink(0, 0, Map.of())))
        .as("a sink with metrics has its partitions")
        .isEmpty();
  }

  @Test
  void manyEntriesOrOldOnesAreALag() {
    assertThat(problems(Map.of("LagEntries", 100L, "LagSeconds", 60.0))).isEmpty();
    assertThat(problems(Map.of("LagEntries", 1_001L, "LagSeconds", 0.0)))
        .containsExactly("sink is 1,001 entries behind.");
    assertThat(problems(Map.of("LagEntries", 3L, "LagSeconds", 61.5)))
        .containsExactly("sink is 3 entries or 61.5 s behind.");
  }

  @Test
  void theProgressOfACaptureIsItsRevision() {
    ConnectorStatus capture =
        connector("c", "EtcdCdcSource", new Flow(null, null, null, "k", "t", false));
    Bean bean = new Bean("source", Map.of("connector", "c"), Map.of("LastRevision", 42L));

    assertThat(new Status(List.of(capture), List.of(bean), List.of()).entry(capture)).isEqualTo(42);
  }

  @Test
  void aTaskWithoutRecentSuccessDoesNotKeepUp() {
    assertThat(problems(Map.of("SecondsSinceSuccess", 59.0))).isEmpty();
    assertThat(problems(Map.of("SecondsSinceSuccess", 75.2)))
        .containsExactly("sink got no answer for 75 s.");
  }

  @Test
  void ofSeveralTasksTheSlowestCounts() {
    Bean slow = sink(2, 3, Map.of());
    Status status =
        new Status(
            List.of(SINK), List.of(sink(0, 9, Map.of()), slow, sink(1, 8, Map.of())), List.of());

    assertThat(status.slowest(SINK)).isEqualTo(slow);
  }

  /** A sink with an unreachable target stops reading, so it knows of only one pending entry. */
  @Test
  void theLagOfASinkComesFromItsUpstream() {
    Bean sink = sink(0, 40, Map.of("LagEntries", 1L, "LagSeconds", 70.0));
    Status status =
        new Status(List.of(READER, RECEIVER, SINK), List.of(receiver(100), sink), List.of());

    assertThat(status.lag(SINK)).isEqualTo(60);
    assertThat(Verdict.of(status, new Verdict.Limits(100, 60, 60)).problems())
        .containsExactly("sink is 60 entries or 70.0 s behind.");
  }

  @Test
  void aDisconnectedReceiverLagsBehindTheSource() {
    Status status =
        new Status(
            List.of(READER, RECEIVER), List.of(source("reader", 90), receiver(30)), List.of());

    assertThat(status.lag(RECEIVER)).isEqualTo(60);
    assertThat(status.lag(READER)).isNull();
  }

  @Test
  void showsTheCompressionRatioWhereAWorkerHasIt() {
    Bean current =
        new Bean("sender", Map.of("link", "l", "replica", "0"), Map.of("CompressionRatio", 12.34));
    Bean older = new Bean("sender", Map.of("link", "l", "replica", "1"), Map.of());
    Status status = new Status(List.of(), List.of(current, older), List.of());
    StringWriter text = new StringWriter();

    new StatusText(new PrintWriter(text))
        .print(status, Verdict.of(status, new Verdict.Limits(100, 60, 60)));

    assertThat(text.toString())
        .containsPattern("sender 0 .* 12.3x +0 of 0")
        .containsPattern("sender 1 .* - +0 of 0");
  }

  @Test
  void aSenderWithoutReceiversDoesNotKeepUp() {
    Bean sender = new Bean("sender", Map.of("link", "l", "replica", "0"), Map.of("LagEntries", 0L));
    Status status = new Status(List.of(READER), List.of(sender, PEER), List.of());

    assertThat(Verdict.of(status, new Verdict.Limits(100, 60, 60)).problems())
        .containsExactly("sender 0 of link l is connected to 0 of 1 receivers.");
  }

  @Test
  void aWorkerThatWasNotAskedIsNamed() {
    List<Bean> all = List.of(task("reader"), source("reader", 9), task("receiver"), receiver(9));
    Status whole = new Status(List.of(READER, RECEIVER), all, List.of());
    List<Bean> half = Stream.of(task("reader"), source("reader", 9)).toList();
    Status part = new Status(List.of(READER, RECEIVER), half, List.of());

    assertThat(Verdict.of(whole, new Verdict.Limits(100, 60, 60)).everythingKeepsUp()).isTrue();
    assertThat(Verdict.of(part, new Verdict.Limits(100, 60, 60)).unknown())
        .containsExactly(
            "To see how far worker w0:8083 is with receiver, add its JMX address to --jmx.");
  }

  @Test
  void aStallIsAProblemWithItsReason() {
    Bean stall =
        new Bean(
            WorkerJmx.STALL,
            Map.of("connector", READER.name(), "partition", "2"),
            Map.of("Seconds", 12.0, "Reason", "no such partition"));
    Status status = new Status(List.of(READER), List.of(stall), List.of());

    assertThat(Verdict.of(status, new Verdict.Limits(1, 60, 60)).problems())
        .containsExactly(
            READER.name() + " has made no progress in partition 2 for 12 s: no such partition");
    assertThat(status.slowest(READER)).isNull();
  }

  @Test
  void anOldCopyIsAProblemAlthoughNothingLags() {
    assertThat(problems(Map.of("LagSeconds", 0.0, "CopyAgeSeconds", 60.0))).isEmpty();
    assertThat(problems(Map.of("LagSeconds", 0.0, "CopyAgeSeconds", 210.0)))
        .containsExactly("The copy of sink is older than 60 s.");
  }

  @Test
  void theAgeOfACopyIsTheLowestThatAReplicaKnows() {
    List<Bean> beans =
        List.of(
            sink(0, 9, Map.of("CopyAgeSeconds", Double.NaN)),
            sink(1, 9, Map.of("CopyAgeSeconds", 90.0)),
            sink(2, 9, Map.of("CopyAgeSeconds", 2.5)),
            sink(3, 9, Map.of()));

    assertThat(new Status(List.of(SINK), beans, List.of()).copies())
        .containsExactly(new CopyStatus("sink", 2.5));
  }

  @Test
  void theAgeOfAnOlderSinksCopyIsNotTakenAsChecked() {
    Status status =
        new Status(List.of(SINK), List.of(task("sink"), sink(0, 9, Map.of())), List.of());
    StringWriter text = new StringWriter();
    new StatusText(new PrintWriter(text))
        .print(status, Verdict.of(status, new Verdict.Limits(100, 60, 60)));

    assertThat(text.toString().lines())
        .containsSequence("Everything keeps up.", "The age of the copy of sink was not checked.");
    assertThat(Verdict.of(status, new Verdict.Limits(100, 60, 60, /* needsAge= */ true)).unknown())
        .anyMatch(sentence -> sentence.contains("no usable heartbeat"));
  }

  @Test
  void aMissingHeartbeatMattersOnlyIfTheAgeIsRequiredAndThePrimaryIsNotNamed() {
    List<Bean> beans =
        List.of(
            task("reader"),
            task("receiver"),
            task("sink"),
            source("reader", 9),
            receiver(9),
            sink(0, 9, Map.of("CopyAgeSeconds", Double.NaN)));
    Status standby = new Status(List.of(RECEIVER, SINK), beans, List.of());
    Status both = new Status(List.of(READER, RECEIVER, SINK), beans, List.of());
    Verdict.Limits limits = new Verdict.Limits(100, 60, 60, /* needsAge= */ true);

    assertThat(standby.copies()).containsExactly(new CopyStatus("sink", null));
    assertThat(Verdict.of(standby, limits).unknown())
        .singleElement()
        .asString()
        .contains("no usable heartbeat");
    assertThat(Verdict.of(standby, new Verdict.Limits(100, 60, 60)).everythingKeepsUp()).isTrue();
    assertThat(Verdict.of(both, limits).everythingKeepsUp()).isTrue();
  }

  @Test
  void aSinkOfTheSameNameAtAnotherSiteDoesNotHideAnOldCopy() {
    ConnectorStatus other =
        new ConnectorStatus(
            "sink",
            "EtcdSink",
            "w1:8083",
            "RUNNING",
            SINK.tasks(),
            SINK.flow(),
            CommittedOffsets.UNKNOWN,
            List.of());
    List<Bean> beans =
        List.of(
            sink(0, 9, Map.of("CopyAgeSeconds", 2.0)), sink(0, 9, Map.of("CopyAgeSeconds", 90.0)));

    assertThat(new Status(List.of(SINK, other), beans, List.of()).copies())
        .containsOnly(new CopyStatus("sink", 90.0));

    Bean unknown = sink(0, 9, Map.of("CopyAgeSeconds", Double.NaN));
    Status status = new Status(List.of(SINK, other), List.of(unknown, beans.get(1)), List.of());
    assertThat(Verdict.of(status, new Verdict.Limits(100, 60, 60)).problems())
        .contains("The copy of sink is older than 60 s.");
  }

  @Test
  void showsEncryptionFromMetricsOrElseFromSettings() {
    Bean sender = new Bean("sender", Map.of("link", "l", "replica", "0"), Map.of("Encrypted", 1L));
    ConnectorStatus secured =
        connector("r", "PicsouSource", new Flow("a", "l", null, "k", "t", true));
    Map<String, Status> cases =
        Map.of(
            "is not encrypted", new Status(List.of(READER, RECEIVER), List.of(), List.of()),
            "is encrypted", new Status(List.of(secured), List.of(sender), List.of()),
            "has TLS at only some", new Status(List.of(RECEIVER), List.of(sender), List.of()));

    cases.forEach((expected, status) -> {
      StringWriter text = new StringWriter();
      new StatusText(new PrintWriter(text))
          .print(status, Verdict.of(status, new Verdict.Limits(100, 60, 60)));
      assertThat(text.toString()).contains("\nLink l " + expected);
    });
  }
}
