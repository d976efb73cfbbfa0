package io.picsou.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.cluster.Link;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.vouch.LogFingerprint;
import io.picsou.core.vouch.LogTail;
import io.picsou.core.vouch.RunningChecksum;
import io.picsou.core.vouch.SenderOrigins;
import io.picsou.transport.endpoint.ReceiverEndpoint;
import io.picsou.transport.endpoint.SenderEndpoint;
import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A receiver starts with a copy whose end the sender has passed already. */
@Timeout(120)
class LateReceiverIT {
  private static final long COPIED = 2_500;
  private static final long LAST = 3_000;
  private static final Frame LOG = log("order ");

  /** It has the same first 2,000 entries, and so the same fingerprint. */
  private static final Frame RESTORED = log("restored ");

  private final Link link = Loopback.link("late", 1, 1);
  private SenderEndpoint sender;
  private ReceiverEndpoint receiver;

  /** The log of which the sender has a running checksum. Without one, only tails are compared. */
  private Frame senderLog;

  private static Frame log(String later) {
    return Frame.of(
        LongStream.rangeClosed(1, LAST)
            .mapToObj(k -> Entry.of(k, ((k > 2_000 ? later : "order ") + k).getBytes(UTF_8)))
            .toList());
  }

  private static LogFingerprint fingerprint() {
    LogFingerprint.Builder builder = new LogFingerprint.Builder();
    builder.add(LOG);
    return builder.build();
  }

  private static RunningChecksum checksum(Frame log, long last) {
    return log == null ? null : RunningChecksum.after(0).append(log, last);
  }

  private void startReceiver(long delivered) {
    LogTail tail = LogTail.NONE.append(LOG.slice(1, COPIED));
    receiver =
        ReceiverEndpoint.open(
            link,
            0,
            Loopback.options(),
            fingerprint(),
            tail,
            checksum(LOG, delivered),
            SenderOrigins.NONE);
  }

  private void start(long delivered, long senderAfter) {
    startReceiver(delivered);
    var options = Loopback.options();
    var core = options.strategy().sender(link, 0, options.link(), senderAfter);
    sender =
        SenderEndpoint.open(
            link, 0, options, core, fingerprint(), checksum(senderLog, senderAfter));
  }

  @AfterEach
  void close() {
    sender.close();
    receiver.close();
  }

  private void awaitHistoryWanted(long sequence) {
    Loopback.await().until(() -> sender.historyWanted() == sequence);
  }

  /** Serves all requests for history until the receiver has delivered the whole log. */
  private void awaitCopy() {
    Loopback.await()
        .until(() -> {
          long wanted = sender.historyWanted();
          if (wanted > 0) {
            sender.history(LOG.slice(wanted, LAST));
          }
          while (receiver.poll(Duration.ZERO) != null) {
            receiver.durable(receiver.delivered());
          }
          return receiver.delivered() == LAST;
        });
    assertThat(sender.logRefusal()).isNull();
  }

  @Test
  void aRestoredLogDoesNotContinueTheCopy() throws InterruptedException {
    start(COPIED, LAST);
    awaitHistoryWanted(COPIED - 15);
    sender.history(RESTORED.slice(COPIED - 15, COPIED));

    Loopback.await().until(() -> "in entry 2485".equals(receiver.copyDifference()));
    awaitHistoryWanted(COPIED + 1);
    sender.history(RESTORED.slice(COPIED + 1, LAST));
    assertThat(sender.logRefusal()).contains("differs", "in entry 2485");
    assertThat(receiver.poll(Duration.ZERO)).isNull();
  }

  @Test
  void theSenderRemembersADifferenceWhenTheReceiverRestarts() throws InterruptedException {
    start(COPIED, LAST);
    awaitHistoryWanted(COPIED - 15);
    sender.history(RESTORED.slice(COPIED - 15, COPIED));

    receiver.close();
    startReceiver(COPIED);

    Loopback.await().until(() -> "in entry 2485".equals(receiver.copyDifference()));
  }

  @Test
  void aRelayApprovesWhatItCannotReadAgain() throws InterruptedException {
    start(COPIED, LAST);
    sender.forgoReadingAgain();

    assertThat(sender.historyWanted()).isNotEqualTo(COPIED - 15);
    awaitCopy();
  }

  @Test
  void theSameLogContinuesItAfterAComparisonInPieces() throws InterruptedException {
    start(COPIED, LAST);
    awaitHistoryWanted(COPIED - 15);
    sender.history(LOG.slice(COPIED - 15, COPIED - 1));

    awaitCopy();
    assertThat(receiver.waitReason()).isNull();
  }

  @Test
  void aLogThatWasTrimmedUpToTheEndOfTheCopyContinuesIt() throws InterruptedException {
    start(COPIED, LAST);
    awaitHistoryWanted(COPIED - 15);
    sender.historyGone(COPIED - 15);

    awaitCopy();
  }

  @Test
  void checksumsApproveALogThatWasTrimmedUpToTheEndOfTheCopy() {
    senderLog = LOG;
    start(COPIED, LAST);

    awaitHistoryWanted(COPIED + 1);
    awaitCopy();
  }

  @Test
  void checksumsRevealARestoredLogThatWasTrimmedUpToThere() throws InterruptedException {
    senderLog = RESTORED;
    start(COPIED, LAST);
    awaitHistoryWanted(COPIED + 1);
    sender.history(RESTORED.slice(COPIED + 1, LAST));

    Loopback.await().until(() -> "between entries 1 and 2500".equals(receiver.copyDifference()));
    assertThat(receiver.poll(Duration.ZERO)).isNull();
  }

  @Test
  void aSenderThatAbstainsApprovesOnceItHasTheEntriesAgain() throws InterruptedException {
    senderLog = LOG;
    start(COPIED, LAST);
    for (long gone : new long[] {COPIED + 1, COPIED - 15}) {
      Loopback.await().until(() -> sender.isWantedForTail(gone));
      sender.historyGone(gone);
    }
    Loopback.await().until(() -> receiver.waitReason() != null);

    sender.history(LOG.slice(COPIED + 1, COPIED + 1));
    awaitCopy();
  }

  /** A batch of a fixed size may have been written again with other content. */
  @Test
  void aSenderThatResumesExactlyAtTheEndOfTheCopyComparesItToo() throws InterruptedException {
    start(COPIED, COPIED);
    assertThat(sender.offer(RESTORED.slice(COPIED + 1, LAST), Loopback.WAIT)).isTrue();
    awaitHistoryWanted(COPIED - 15);
    assertThat(sender.isWantedForTail(COPIED - 15)).isTrue();
    sender.history(RESTORED.slice(COPIED - 15, COPIED));

    Loopback.await().until(() -> "in entry 2485".equals(receiver.copyDifference()));
    assertThat(receiver.poll(Duration.ZERO)).isNull();
  }

  /** Its sink compares the repeated entries, and the sender may need room in its window first. */
  @Test
  void aReceiverWhoseOffsetIsBehindItsCopyDoesNotWait() throws InterruptedException {
    start(1_000, 1_000);
    assertThat(sender.offer(LOG.slice(1_001, 1_100), Loopback.WAIT)).isTrue();

    assertThat(receiver.poll(Loopback.WAIT).first()).isEqualTo(1_001);
  }
}
