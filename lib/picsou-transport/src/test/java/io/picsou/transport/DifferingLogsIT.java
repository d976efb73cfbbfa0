package io.picsou.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Thresholds;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.vouch.LogFingerprint;
import io.picsou.core.vouch.LogTail;
import io.picsou.core.vouch.RunningChecksum;
import io.picsou.core.vouch.SenderOrigins;
import io.picsou.transport.endpoint.ReceiverEndpoint;
import io.picsou.transport.endpoint.SenderEndpoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What one receiver delivers and reports if the logs of its three senders differ. */
@Timeout(120)
@Execution(ExecutionMode.CONCURRENT)
class DifferingLogsIT {
  private static final int LINES = 3_000;
  private static final List<String> LOG =
      IntStream.rangeClosed(1, LINES).mapToObj(k -> "order " + k).toList();

  private final List<SenderEndpoint> senders = new ArrayList<>();
  private final List<String> delivered = new ArrayList<>();
  private Link link;
  private ReceiverEndpoint receiver;

  @AfterEach
  void close() {
    senders.forEach(SenderEndpoint::close);
    receiver.close();
  }

  private void startReceiver(long r) {
    startReceiver(r, Loopback.WAIT);
  }

  private void startReceiver(long r, Duration connectTimeout) {
    Link plain = Loopback.link("differing", 3, 1);
    Cluster sending =
        new Cluster(plain.sending().id(), 0, plain.sending().replicas(), new Thresholds(1, r));
    link = new Link(plain.id(), sending, plain.receiving());
    receiver = ReceiverEndpoint.open(link, 0, Loopback.options(connectTimeout), 0);
  }

  private static Frame frame(List<String> log) {
    return Frame.of(
        IntStream.range(0, log.size())
            .mapToObj(i -> Entry.of(i + 1, log.get(i).getBytes(UTF_8)))
            .toList());
  }

  private static LogFingerprint fingerprint(List<String> log) {
    LogFingerprint.Builder builder = new LogFingerprint.Builder();
    builder.add(frame(log));
    return builder.build();
  }

  private SenderEndpoint open(int replica) {
    SenderEndpoint sender = SenderEndpoint.open(link, replica, Loopback.options(), 0);
    senders.add(sender);
    return sender;
  }

  private static void send(SenderEndpoint sender, List<String> log) throws InterruptedException {
    sender.identifyLog(fingerprint(log));
    assertThat(sender.offer(frame(log), Loopback.WAIT)).isTrue();
  }

  private static List<String> changed(int line) {
    List<String> log = new ArrayList<>(LOG);
    log.set(line - 1, "changed");
    return log;
  }

  private List<String> delivered() throws InterruptedException {
    for (Frame frame = receiver.poll(Duration.ZERO);
        frame != null;
        frame = receiver.poll(Duration.ZERO)) {
      frame.entries().forEach(entry -> delivered.add(new String(entry.payload(), UTF_8)));
    }
    return delivered;
  }

  private Map<String, Object> metrics(int sender) {
    return receiver.metrics().stream()
        .filter(group -> ("sender-" + sender).equals(group.tags().get("peer")))
        .findFirst()
        .orElseThrow()
        .values();
  }

  private void awaitDifference(int sender, String... parts) {
    Loopback.await()
        .untilAsserted(
            () -> assertThat((String) metrics(sender).get("Difference")).contains(parts));
  }

  private void awaitWaitReason(String part) {
    Loopback.await().untilAsserted(() -> assertThat(receiver.waitReason()).contains(part));
  }

  private void awaitDelivered(List<String> expected) {
    Loopback.await().untilAsserted(() -> assertThat(delivered()).isEqualTo(expected));
  }

  @Test
  void twoSendersOutvoteTheThirdUntilItRestarts() throws Exception {
    startReceiver(1);
    SenderEndpoint differing = open(1);
    send(differing, changed(2_000));
    send(open(0), LOG);
    send(open(2), LOG);

    awaitDelivered(LOG);
    awaitDifference(1, "The log of sender 1 of link differing", "outvoted");
    assertThat((long) metrics(1).get("DifferingEntry")).isBetween(2_000L - 255, 2_000L);
    assertThat(List.of(metrics(0), metrics(2)))
        .allMatch(each -> each.get("DifferingEntry").equals(0L));

    differing.close();
    open(1);
    Loopback.await().until(() -> metrics(1).get("DifferingEntry").equals(0L));
  }

  @Test
  void withoutAMajorityTheLinkStopsAtTheDifferenceAndSaysWhy() throws Exception {
    startReceiver(1);
    send(open(1), changed(700));
    send(open(2), LOG);

    awaitDifference(1, "has stopped at entry 700", "sender 1 and sender 2");
    awaitDelivered(LOG.subList(0, 699));

    send(open(0), LOG);
    awaitDelivered(LOG);
    awaitDifference(1, "outvoted");
    assertThat(metrics(2)).containsEntry("DifferingEntry", 0L);
  }

  @Test
  void twoSendersThatHaveLostOneLineEachDoNotOutvoteTheThird() throws Exception {
    startReceiver(1);
    for (int sender = 1; sender < 3; sender++) {
      List<String> shifted = new ArrayList<>(LOG);
      shifted.remove(1_000 * sender);
      send(open(sender), shifted);
    }
    send(open(0), LOG);

    awaitDifference(0, "has stopped at entry 2001", "without sender 1");
    awaitDelivered(LOG.subList(0, 2_000));

    senders.get(1).close();
    send(open(2), LOG);
    awaitDelivered(LOG);
  }

  @Test
  void aSenderWithOneChangedLineReplacesOneThatStopsInTheSameRun() throws Exception {
    startReceiver(1);
    List<List<String>> logs = List.of(LOG, changed(2_060), LOG);
    for (int sender = 0; sender < 3; sender++) {
      send(open(sender), logs.get(sender).subList(0, 2_160));
    }
    awaitDelivered(LOG.subList(0, 2_160));
    awaitDifference(1, "outvoted");
    receiver.durable(2_160);
    Loopback.await().until(() -> senders.get(1).quacked() == 2_160);

    senders.get(2).close();
    for (int sender = 0; sender < 2; sender++) {
      assertThat(senders.get(sender).offer(frame(LOG).slice(2_161, LINES), Loopback.WAIT)).isTrue();
    }

    // The sender has discarded the entries that the receiver asks about.
    Loopback.await()
        .untilAsserted(() -> {
          if (senders.get(1).historyWanted() > 0) {
            senders.get(1).history(frame(logs.get(1)));
          }
          assertThat(delivered()).hasSize(LINES);
        });
    assertThat(delivered()).isEqualTo(LOG);
  }

  @Test
  void aDisputeEndsWhenTheWrongLogIsRepaired() throws Exception {
    startReceiver(1);
    SenderEndpoint wrong = open(1);
    send(wrong, changed(2_000));
    send(open(2), LOG);
    awaitDifference(1, "has stopped at entry 2000");

    wrong.close();
    send(open(1), LOG);
    awaitDelivered(LOG);
    assertThat(metrics(1)).containsEntry("DifferingEntry", 0L);
  }

  @Test
  void aLogThatAllSendersHaveRestoredFromABackupIsNotContinued() throws Exception {
    startReceiver(1);
    for (int sender = 0; sender < 3; sender++) {
      send(open(sender), LOG.subList(0, 2_500));
    }
    awaitDelivered(LOG.subList(0, 2_500));
    receiver.durable(2_500);
    senders.forEach(SenderEndpoint::close);

    List<SenderEndpoint> restored = List.of(open(0), open(1));
    for (SenderEndpoint sender : restored) {
      send(sender, changed(2_000));
    }
    awaitDifference(0, "now have another log than the one that was delivered");
    Loopback.await().until(() -> receiver.counters().entriesReceived() >= LINES);
    assertThat(delivered()).hasSize(2_500);
  }

  /** A receiver in a worker starts without a fingerprint. */
  @Test
  void aRestartedReceiverStopsARestoredLogByItsTail() throws Exception {
    startReceiver(1);
    receiver.close();
    LogTail tail = LogTail.NONE.append(frame(LOG.subList(0, 2_500)));
    receiver =
        ReceiverEndpoint.open(
            link,
            0,
            Loopback.options(),
            LogFingerprint.UNKNOWN,
            tail,
            RunningChecksum.after(2_500),
            SenderOrigins.NONE);

    for (int replica = 0; replica < 3; replica++) {
      SenderEndpoint sender = open(replica);
      send(sender, changed(2_490));
      Loopback.await()
          .untilAsserted(() -> assertThat(sender.logRefusal()).contains("in entry 2490,"));
    }

    assertThat(delivered()).isEmpty();
  }

  @Test
  void eachSenderMayDifferInAnotherEntry() throws Exception {
    startReceiver(1);
    for (int sender = 0; sender < 3; sender++) {
      send(open(sender), changed(300 + 1_000 * sender));
    }

    awaitDelivered(LOG);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 500})
  void withoutAVoteTheMajorityChoosesTheLogAlthoughAnotherSenderIsFirst(int line) throws Exception {
    startReceiver(0);
    SenderEndpoint first = open(1);
    send(first, changed(line));
    Loopback.awaitConnected(first, 1);
    send(open(0), LOG);
    send(open(2), LOG);

    awaitDelivered(LOG);
    awaitDifference(1, "is refused");
    assertThat(receiver.fingerprint()).isEqualTo(fingerprint(LOG));
  }

  @Test
  void withoutAVoteASingleSenderIsReportedAsHeldUntilASecondOneAgrees() throws Exception {
    startReceiver(0);
    send(open(0), LOG);

    awaitWaitReason("until a majority of the senders");
    assertThat(receiver.metrics().get(0).values()).containsEntry("SendersHeld", 1L);
    assertThat(delivered()).isEmpty();

    send(open(1), LOG);
    awaitDelivered(LOG);
    Loopback.await().until(() -> receiver.waitReason() == null);
    assertThat(receiver.metrics().get(0).values()).containsEntry("SendersHeld", 0L);
  }

  @Tag("slow")
  @Test
  void withoutAVoteTwoSendersThatDifferWaitUntilOneIsStopped() throws Exception {
    startReceiver(0, Duration.ofSeconds(1));
    SenderEndpoint other = open(1);
    SenderEndpoint right = open(0);
    Loopback.awaitConnected(other, 1);
    Loopback.awaitConnected(right, 1);
    send(other, changed(10));
    send(right, LOG);

    awaitDifference(0, "has stopped", "sender 0 and sender 1", "within the first 16 entries");
    assertThat(delivered()).isEmpty();

    other.close();
    awaitDelivered(LOG);
    assertThat(receiver.fingerprint()).isEqualTo(fingerprint(LOG));
    Loopback.await().until(() -> metrics(0).get("DifferingEntry").equals(0L));
  }

  @Test
  void aSenderOfAnotherLogIsRefusedEvenIfItIsAlreadyConnected() throws Exception {
    startReceiver(0);
    SenderEndpoint other = open(1);
    Loopback.awaitConnected(other, 1);
    send(open(0), LOG.subList(0, 100));
    send(open(2), LOG.subList(0, 100));
    awaitDelivered(LOG.subList(0, 100));

    send(other, changed(10));
    awaitDifference(1, "within the first 16 entries", "is refused");
    Loopback.await().until(() -> other.status().contains("refused: The log of sender 1"));
    assertThat(delivered()).hasSize(100);
    assertThat(receiver.fingerprint()).isEqualTo(fingerprint(LOG.subList(0, 100)));
  }
}
