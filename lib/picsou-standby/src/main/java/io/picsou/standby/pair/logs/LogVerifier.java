package io.picsou.standby.pair.logs;

import static io.picsou.standby.pair.model.ConnectorRole.READER;
import static io.picsou.standby.pair.model.ConnectorRole.WRITER;

import io.picsou.common.Time;
import io.picsou.common.Timer;
import io.picsou.log.digest.DigestReport;
import io.picsou.log.digest.PrefixHash;
import io.picsou.rsm.RsmException;
import io.picsou.standby.pair.model.ConnectCluster;
import io.picsou.standby.pair.model.LogAndCopy;
import io.picsou.standby.pair.model.PairSide;
import io.picsou.standby.pair.model.ProgressOutput;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;

/** Lets the workers of both sides read their files at the same time, and compares the results. */
public final class LogVerifier {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final LinkView view;
  private final LogAndCopy files;
  private final ProgressOutput progress;
  private final Duration timeout;
  private final PrefixHash hashing = new PrefixHash(new SecureRandom().nextLong());
  private final RemoteDigests logs;
  private final RemoteDigests copies;

  /**
   * Prepares the comparison of the replicas whose tasks run.
   *
   * @param timeout the longest time to wait without progress
   */
  public LogVerifier(
      LinkView view,
      Function<PairSide, ConnectCluster> workers,
      ProgressOutput progress,
      Duration timeout) {
    this.view = view;
    this.files = new LogAndCopy(view.link().pair());
    this.progress = progress;
    this.timeout = timeout;
    List<Integer> readers = view.replicas(READER).keySet().stream().limit(logCount()).toList();
    logs = new RemoteDigests(workers.apply(files.from()), view.link(), READER, hashing, readers);
    copies =
        new RemoteDigests(
            workers.apply(files.to()),
            view.link(),
            WRITER,
            hashing,
            view.replicas(WRITER).keySet());
  }

  private int logCount() {
    return files.sharesFile(files.from()) ? 1 : files.from().replicas();
  }

  /** Compares all copies. */
  public ComparisonReport run() throws InterruptedException {
    List<String> otherPaths = LinkView.otherPaths(view.link(), view.connectors());
    if (!otherPaths.isEmpty()) {
      throw RsmException.fatal(String.join(" ", otherPaths));
    }
    try {
      // The copies are listed first, so that the log has all of their entries.
      poll(List.of(copies), new TreeSet<>(), copies::hasBegun);
      fetch(new TreeSet<>());
      progress.beginStep("comparing the digests");
      SortedMap<Integer, DigestComparison.Result> results =
          new DigestComparison(hashing, files.isText(), logs.files())
              .compare(copies.files(), this::fetch);
      return new ComparisonReport(view, logCount(), logs, copies, results);
    } finally {
      copies.end();
      logs.end();
    }
  }

  private void fetch(SortedSet<Long> entries) throws InterruptedException {
    poll(List.of(logs, copies), entries, () -> logs.has(entries) && copies.has(entries));
  }

  /** It asks a side that is done too, because each question renews the workers' lease. */
  private void poll(List<RemoteDigests> sides, SortedSet<Long> entries, BooleanSupplier isDone)
      throws InterruptedException {
    Timer stall = Timer.start(timeout);
    while (!isDone.getAsBoolean()) {
      for (RemoteDigests side : sides) {
        side.poll(entries, stall);
      }
      List<DigestReport> all =
          Stream.of(logs, copies).flatMap(it -> it.reports().stream()).toList();
      progress.onProgress(
          "reading the log and the copies",
          all.stream().mapToLong(each -> Math.min(each.bytesRead(), each.bytes())).sum(),
          all.stream().mapToLong(DigestReport::bytes).sum());
      if (stall.isExpired()) {
        throw RsmException.fatal(
            "The comparison has made no progress for %s s. A task may have restarted, or its worker may be busy with other comparisons. Repeat this command."
                .formatted(timeout.toSeconds()));
      }
      if (!isDone.getAsBoolean()) {
        Time.SYSTEM.sleep(POLL_INTERVAL);
      }
    }
  }
}
