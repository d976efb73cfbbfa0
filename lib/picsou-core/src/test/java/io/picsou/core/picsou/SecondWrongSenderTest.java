package io.picsou.core.picsou;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Thresholds;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.Dispute;
import io.picsou.core.protocol.DisputeKind;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Epochs;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Side;
import io.picsou.core.vouch.VouchBuilder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Two of three senders lose one line each. From the second loss on, they agree with each other,
 * because both are one line ahead of the only correct log.
 */
class SecondWrongSenderTest {
  private static final int ENTRIES = 3_000;
  private static final List<String> LOG =
      IntStream.rangeClosed(1, ENTRIES + 1).mapToObj(k -> "order " + k).toList();

  private final Link link =
      new Link("link", Fixtures.cluster("A", 3, new Thresholds(1, 1)), Fixtures.cluster("B", 1));
  private final PicsouReceiver receiver = new PicsouReceiver(link, 0, LinkOptions.defaults(), 0);
  private final List<List<String>> logs =
      new ArrayList<>(List.of(LOG, without(1_001), without(2_001)));
  private final List<VouchBuilder> vouchers =
      new ArrayList<>(IntStream.range(0, 3).mapToObj(this::voucher).toList());

  /** How many entries each sender has read, or -1 while it is down. */
  private final int[] read = new int[3];

  private final List<String> delivered = new ArrayList<>();
  private long nowNanos;

  static IntStream seeds() {
    return IntStream.range(0, 10);
  }

  static IntStream furtherSeeds() {
    return IntStream.range(10, 50);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void nothingIsDeliveredOnTheirWordInAnyOrderOfArrival(int seed) {
    SplittableRandom random = new SplittableRandom(seed);
    int[] step = random.ints(3, 20, 1 + ENTRIES / (1 + seed % 5)).toArray();
    while (IntStream.of(read).anyMatch(each -> each < ENTRIES)) {
      int sender = random.nextInt(3);
      read(sender, Math.min(ENTRIES, read[sender] + random.nextInt(step[sender])));
      if (random.nextInt(4) == 0) {
        answerRequests();
      }
      if (random.nextInt(20) == 0) {
        receiver.greeted(Peer.sender(sender), /* vouches= */ true);
      }
    }
    settle();

    assertThat(delivered).isEqualTo(LOG.subList(0, 2_000));
    assertThat(receiver.dispute())
        .isEqualTo(new Dispute(2_001, List.of(0, 1, 2), List.of(1), DisputeKind.ENTRY));
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("furtherSeeds")
  void theSameHoldsForFurtherOrders(int seed) {
    nothingIsDeliveredOnTheirWordInAnyOrderOfArrival(seed);
  }

  /** The shifted log's digests always end one entry earlier than those of the others. */
  @Test
  void bothLossesMayBeInOneRun() {
    logs.set(1, without(1_115));
    logs.set(2, without(1_201));
    readAll(1_100);
    for (int last = 1_110; last <= 1_400; last += 10) {
      read(0, last);
      read(1, last < 1_115 ? last : last - 1);
      read(2, last < 1_201 ? last : last - 1);
    }
    settle();

    assertThat(delivered).isEqualTo(LOG.subList(0, 1_200));
  }

  @Test
  void aRestartWithoutARepairChangesNothing() {
    readAll(ENTRIES);

    for (int sender = 0; sender < 3; sender++) {
      restart(sender, logs.get(sender));
      readAll(ENTRIES);
    }

    assertThat(delivered).isEqualTo(LOG.subList(0, 2_000));
  }

  @Test
  void theRepairOfEitherLogEndsTheDispute() {
    readAll(ENTRIES - 500);
    restart(1, LOG);
    readAll(ENTRIES - 500);
    assertThat(delivered).isEqualTo(LOG.subList(0, ENTRIES - 500));

    read[2] = -1;
    readAll(ENTRIES);
    assertThat(delivered).isEqualTo(LOG.subList(0, ENTRIES));
  }

  @Test
  void anOutvotedSenderDoesNotReplaceOneThatIsDown() {
    readAll(1_500);
    read[0] = -1;
    logs.set(2, without(1_501));
    readAll(ENTRIES);

    assertThat(delivered).isEqualTo(LOG.subList(0, 1_500));
    assertThat(receiver.dispute())
        .isEqualTo(new Dispute(1_501, List.of(1, 2), List.of(1), DisputeKind.ENTRY));
  }

  @Test
  void aSenderWithOneChangedLineCountsAgainOnceItHasAgreed() {
    List<String> changed = new ArrayList<>(LOG);
    changed.set(1_000, "changed");
    logs.set(1, changed);
    readAll(1_500);

    read[2] = -1;
    readAll(ENTRIES);

    assertThat(delivered).isEqualTo(LOG.subList(0, ENTRIES));
  }

  /** The run that begins at entry 2,049 ends at 2,304, so no later digest can restore the vote. */
  @ParameterizedTest
  @ValueSource(ints = {2, 100})
  void aSenderWithOneChangedLineReplacesOneThatIsLostInTheSameRun(int equalLines) {
    List<String> changed = new ArrayList<>(LOG);
    changed.set(2_059, "changed");
    logs.set(1, changed);
    logs.set(2, LOG);
    for (int last = 2_059; last <= 2_060 + equalLines; last++) {
      readAll(last);
    }

    read[2] = -1;
    readAll(ENTRIES);

    assertThat(delivered).isEqualTo(LOG.subList(0, ENTRIES));
  }

  /** Sender 2 loses one of the equal lines, so sender 1 matches the last verified entry. */
  @ParameterizedTest
  @ValueSource(ints = {2, 5, 40})
  void aRepeatedLineDoesNotHideAShift(int repeats) {
    List<String> log = new ArrayList<>(LOG);
    Collections.fill(log.subList(1_100 - repeats, 1_100), "heartbeat");
    for (int sender = 0; sender < 3; sender++) {
      logs.set(sender, new ArrayList<>(log));
    }
    logs.get(1).remove(1_040);
    logs.get(2).remove(1_099);
    readAll(1_099);

    read[0] = -1;
    readAll(ENTRIES - 1);

    assertThat(delivered).isEqualTo(log.subList(0, 1_099));
  }

  /** Both wrong logs match the last verified entries, whether or not sender 0 contradicts them. */
  @ParameterizedTest
  @CsvSource({"A A B B, 1, true", "A A B B, 1, false", "A B A B, 2, true", "A B A B, 2, false"})
  void aPatternOfLinesDoesNotHideAShift(String pattern, int shift, boolean isFirstDown) {
    List<String> log = new ArrayList<>(LOG);
    List<String> lines = List.of(pattern.split(" ", -1));
    for (int at = 0; at < lines.size(); at++) {
      log.set(1_096 + at, lines.get(at));
    }
    for (int sender = 0; sender < 3; sender++) {
      logs.set(sender, new ArrayList<>(log));
    }
    logs.get(1).addAll(1_040, Collections.nCopies(shift, "extra"));
    logs.get(2).addAll(1_100, log.subList(1_100 - shift, 1_100));
    readAll(1_100);

    read[0] = isFirstDown ? -1 : read[0];
    readAll(ENTRIES);

    assertThat(delivered).isEqualTo(log.subList(0, 1_100));
  }

  @Test
  void aShiftAtTheLastVerifiedEntryIsNoChangedLine() {
    logs.set(1, without(1_100));
    logs.set(2, without(1_101));
    readAll(1_100);

    read[0] = -1;
    readAll(ENTRIES);

    assertThat(delivered).isEqualTo(LOG.subList(0, 1_100));
  }

  private static List<String> without(int line) {
    List<String> log = new ArrayList<>(LOG);
    log.remove(line - 1);
    return log;
  }

  private VouchBuilder voucher(int sender) {
    return VouchBuilder.of(link.sending(), sender, message -> handle(sender, message));
  }

  private void restart(int sender, List<String> log) {
    receiver.greeted(Peer.sender(sender), /* vouches= */ true);
    logs.set(sender, log);
    vouchers.set(sender, voucher(sender));
    read[sender] = 0;
  }

  private void readAll(int last) {
    IntStream.range(0, 3).filter(id -> read[id] >= 0).forEach(id -> read(id, last));
    settle();
  }

  private void read(int sender, int last) {
    if (last > read[sender]) {
      Frame entries = entries(sender, read[sender] + 1, last);
      read[sender] = last;
      handle(sender, new Message.Data(entries, false, 0));
      vouchers.get(sender).add(entries);
      vouchers.get(sender).flush();
    }
  }

  /** Lets the senders resend what is missing, and answer requests, until that adds nothing. */
  private void settle() {
    for (int idle = 0; idle < 12; idle++) {
      int before = delivered.size();
      answerRequests();
      for (int sender = 0; sender < 3 && idle < 3; sender++) {
        if (sender == idle && read[sender] > before) {
          int last = Math.min(read[sender], before + 300);
          handle(sender, new Message.Data(entries(sender, before + 1, last), true, 0));
        }
      }
      idle = delivered.size() > before ? -1 : idle;
    }
  }

  private void answerRequests() {
    nowNanos += LinkOptions.defaults().maxReorderWindow().toNanos();
    receiver.tick(nowNanos);
    List<Envelope> sent = new ArrayList<>();
    for (Envelope next = receiver.poll(); next != null; next = receiver.poll()) {
      sent.add(next);
    }
    for (Envelope each : sent) {
      int sender = each.peer().replica();
      if (each.peer().side() == Side.SENDING
          && each.message() instanceof Message.Doubt request
          && request.first() <= read[sender]) {
        VouchBuilder answer = VouchBuilder.answering(request, vouch -> handle(sender, vouch));
        answer.add(
            entries(sender, (int) request.first(), (int) Math.min(request.last(), read[sender])));
        answer.flush();
      }
    }
  }

  private Frame entries(int sender, int first, int last) {
    return Frame.of(
        IntStream.rangeClosed(first, last)
            .mapToObj(k -> Entry.of(k, logs.get(sender).get(k - 1).getBytes(UTF_8)))
            .toList());
  }

  private void handle(int sender, Message message) {
    receiver.handle(new Envelope(Peer.sender(sender), Epochs.of(link), message), nowNanos);
    for (Frame frame = receiver.deliver(); frame != null; frame = receiver.deliver()) {
      frame.entries().forEach(entry -> delivered.add(new String(entry.payload(), UTF_8)));
    }
  }
}
