package io.picsou.lab.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.entry.EntryDigest;
import io.picsou.core.entry.Frame;
import io.picsou.lab.bench.replica.ReplicaReport;
import io.picsou.lab.bench.replica.SequenceRuns;
import io.picsou.lab.bench.replica.SourcePlan;
import io.picsou.lab.bench.workload.Payloads;
import io.picsou.rsm.CommittedLogReader;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReceiverVerificationTest {
  private static final SourcePlan SOURCE = SourcePlan.generated(Payloads.random(100), 0);
  private static final int LAST = 20_000;
  private static final List<String> NAMES = List.of("B0", "B1");

  private final ReceiverVerification verification = new ReceiverVerification(SOURCE, LAST);

  /** The report of a receiver that has these runs of a log with payloads of some size. */
  private static ReplicaReport report(int payloadBytes, SequenceRuns which)
      throws InterruptedException {
    EntryDigest digest = new EntryDigest();
    try (CommittedLogReader log = SourcePlan.generated(Payloads.random(payloadBytes), 0).open(0)) {
      SequenceRuns.Cursor cursor = which.new Cursor();
      for (long next = 1; next <= which.last(); ) {
        Frame run = log.read(1 << 20, Duration.ZERO);
        cursor.within(run.first(), run.last(), (from, to) -> digest.add(run.slice(from, to)));
        next = run.last() + 1;
      }
    }
    return new ReplicaReport(which.last(), which.count(), digest.value(), which.bounds(), null);
  }

  private static ReplicaReport upTo(int last, int payloadBytes) throws InterruptedException {
    SequenceRuns all = new SequenceRuns();
    all.add(1, last);
    return report(payloadBytes, all);
  }

  private static SequenceRuns every(int step, int from) {
    SequenceRuns some = new SequenceRuns();
    IntStream.iterate(from, k -> k <= LAST, k -> k + step).forEach(k -> some.add(k, k));
    return some;
  }

  @Test
  void aReceiverWithAllEntriesPasses() throws InterruptedException {
    verification.everything(NAMES, List.of(upTo(LAST, 100), upTo(LAST, 100)));
    assertThat(verification.problems()).isEmpty();
  }

  @Test
  void aReceiverWithoutTheLastEntryIsReported() throws InterruptedException {
    verification.everything(NAMES, List.of(upTo(LAST, 100), upTo(LAST - 1, 100)));
    assertThat(verification.problems())
        .containsExactly("B1 has 19,999 entries up to 19,999 instead of all 20,000");
  }

  @Test
  void aReceiverWithDifferentEntriesIsReported() throws InterruptedException {
    verification.everything(NAMES, List.of(upTo(LAST, 99), upTo(LAST, 100)));
    assertThat(verification.problems())
        .containsExactly("B0 has other entries than were sent: its digest differs");
  }

  @Test
  void sharesMayHaveLosses() throws InterruptedException {
    SequenceRuns odd = every(2, 1);
    SequenceRuns even = new SequenceRuns();
    IntStream.iterate(2, k -> k <= LAST, k -> k + 2)
        .filter(k -> k < 100 || k >= 200)
        .forEach(k -> even.add(k, k));
    long lost = verification.shares(NAMES, List.of(report(100, odd), report(100, even)));
    assertThat(verification.problems()).isEmpty();
    assertThat(lost).isEqualTo(50);
  }

  @Test
  void sharesMayNotOverlap() throws InterruptedException {
    verification.shares(NAMES, List.of(report(100, every(2, 1)), report(100, every(4, 4))));
    assertThat(verification.problems()).isEmpty();
    verification.shares(NAMES, List.of(report(100, every(2, 1)), report(100, every(3, 2))));
    assertThat(verification.problems()).containsExactly("B0 and B1 both have entry 5");
  }

  @Test
  void sharesMustBeWhatWasSent() throws InterruptedException {
    verification.shares(NAMES, List.of(report(100, every(2, 1)), report(99, every(2, 2))));
    assertThat(verification.problems())
        .containsExactly("B1 has other entries than were sent: its digest differs");
  }

  @Test
  void sharesEndWithTheLog() throws InterruptedException {
    SequenceRuns tooMany = every(2, 2);
    tooMany.add(LAST + 1, LAST + 1);
    verification.shares(NAMES, List.of(report(100, every(2, 1)), report(100, tooMany)));
    assertThat(verification.problems())
        .containsExactly("B1 has entries twice, or that were never sent");
  }
}
