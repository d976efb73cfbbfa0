package io.picsou.lab.bench.compare;

import io.picsou.core.entry.EntryDigest;
import io.picsou.core.entry.Frame;
import io.picsou.lab.bench.replica.ReplicaReport;
import io.picsou.lab.bench.replica.SequenceRuns;
import io.picsou.lab.bench.replica.SourcePlan;
import io.picsou.rsm.CommittedLogReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * Verifies the reports of one link's receivers against the source's log, which it reads again. Not
 * thread-safe.
 */
final class ReceiverVerification {
  private static final int RUN_BYTES = 1 << 20;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final SourcePlan source;
  private final long last;
  private final List<String> problems = new ArrayList<>();

  /**
   * Prepares to verify the entries up to {@code last}, which is the last sequence that was sent.
   */
  ReceiverVerification(SourcePlan source, long last) {
    this.source = source;
    this.last = last;
  }

  /** Returns the violations that have been found so far. */
  List<String> problems() {
    return problems;
  }

  /** Checks that every receiver has every entry. */
  void everything(List<String> names, List<ReplicaReport> reports) throws InterruptedException {
    EntryDigest digest = new EntryDigest();
    read(digest::add);
    for (int i = 0; i < reports.size(); i++) {
      ReplicaReport report = reports.get(i);
      if (report.last() != last || report.entries() != last) {
        problems.add(
            String.format(
                Locale.ROOT,
                "%s has %,d entries up to %,d instead of all %,d",
                names.get(i),
                report.entries(),
                report.last(),
                last));
      } else if (report.digest() != digest.value()) {
        problems.add(names.get(i) + " has other entries than were sent: its digest differs");
      }
    }
  }

  /**
   * Checks that no two receivers have the same entry, and that each has the entries that were sent.
   *
   * @return the number of entries that no receiver has
   */
  long shares(List<String> names, List<ReplicaReport> reports) throws InterruptedException {
    List<Share> shares = new ArrayList<>();
    for (int i = 0; i < reports.size(); i++) {
      shares.add(new Share(names.get(i), reports.get(i)));
    }
    requireDistinct(shares);
    read(run -> shares.forEach(share -> share.digest(run)));
    shares.forEach(this::check);
    return last - shares.stream().mapToLong(share -> share.sequences.count()).sum();
  }

  private record Run(long first, long last, Share owner) {}

  private void requireDistinct(List<Share> shares) {
    List<Run> runs = new ArrayList<>();
    for (Share share : shares) {
      share.sequences.new Cursor()
          .within(1, Long.MAX_VALUE, (first, end) -> runs.add(new Run(first, end, share)));
    }
    runs.sort(Comparator.comparingLong(Run::first));
    for (int i = 1; i < runs.size(); i++) {
      if (runs.get(i).first() <= runs.get(i - 1).last()) {
        problems.add(
            String.format(
                Locale.ROOT,
                "%s and %s both have entry %,d",
                runs.get(i - 1).owner().name,
                runs.get(i).owner().name,
                runs.get(i).first()));
        return;
      }
    }
  }

  private void check(Share share) {
    if (share.report.entries() != share.sequences.count() || share.sequences.last() > last) {
      problems.add(share.name + " has entries twice, or that were never sent");
    } else if (share.report.digest() != share.digest.value()) {
      problems.add(share.name + " has other entries than were sent: its digest differs");
    }
  }

  /** The sequences that one receiver reports, and the digest that these entries have in the log. */
  private static final class Share {
    private final String name;
    private final ReplicaReport report;
    private final SequenceRuns sequences;
    private final SequenceRuns.Cursor cursor;
    private final EntryDigest digest = new EntryDigest();

    Share(String name, ReplicaReport report) {
      this.name = name;
      this.report = report;
      this.sequences = SequenceRuns.of(report.which());
      this.cursor = sequences.new Cursor();
    }

    void digest(Frame run) {
      cursor.within(run.first(), run.last(), (from, to) -> digest.add(run.slice(from, to)));
    }
  }

  private interface FrameConsumer {
    void take(Frame run);
  }

  private void read(FrameConsumer consumer) throws InterruptedException {
    try (CommittedLogReader log = source.open(0)) {
      for (long next = 1; next <= last; ) {
        Frame run = log.read(RUN_BYTES, TIMEOUT);
        if (run == null) {
          problems.add("the log of the senders ends before entry " + last);
          return;
        }
        consumer.take(run.last() > last ? run.slice(next, last) : run);
        next = run.last() + 1;
      }
    }
  }
}
