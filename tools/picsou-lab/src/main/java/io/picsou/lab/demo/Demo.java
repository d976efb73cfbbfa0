package io.picsou.lab.demo;

import io.picsou.common.local.LocalPorts;
import io.picsou.runner.StatisticsFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Runs two clusters whose state machines are log files, with one process per replica. A's log is
 * replicated to every replica of B while it grows. Along the way, one replica of each cluster is
 * killed, or A's replica forges entries instead. One thread drives the demo.
 */
public final class Demo implements AutoCloseable {
  /** Shows the progress. */
  public interface Listener {
    /** Called with the approximate number of entries that every surviving replica of B has. */
    void onProgress(long entries);
  }

  /** The lead: how many bytes A's log may be ahead of the slowest surviving replica of B. */
  private static final int LEAD_BYTES = 4 << 20;

  /**
   * The lead during the warm-up. A burst would stall JVMs that have not compiled their code yet.
   */
  private static final int COLD_LEAD_BYTES = 64 << 10;

  /** The lead while copies are counted. Entries in flight may be sent twice if a replica stalls. */
  private static final int COUNTED_LEAD_BYTES = 256 << 10;

  /**
   * The lead after the last kill. The link detects a loss only after the reordering window, so the
   * lead determines the throughput.
   */
  private static final int RECOVERING_LEAD_BYTES = 16 << 20;

  /** The number of frames in which one lead is committed. */
  private static final int FRAMES_PER_LEAD = 4;

  private static final long PAUSE_NANOS = 2_000_000;
  private static final String SENT = "EntriesSent";

  private final DemoOptions options;
  private final Listener listener;
  private final BooleanSupplier interrupted;
  private final List<ReplicaFiles> a = new ArrayList<>();
  private final List<ReplicaFiles> b = new ArrayList<>();
  private final List<ReplicaProcess> senders = new ArrayList<>();
  private final List<ReplicaProcess> receivers = new ArrayList<>();
  private final List<DemoReport.Kill> kills = new ArrayList<>();
  private final long deadline;
  private SendingCluster cluster;
  private long start;
  private long counted;
  private double copies;
  private DemoReport.Warm warm = new DemoReport.Warm(0, 0, 0);
  private final DemoTimeline timeline;

  /**
   * @param interrupted polled frequently; returns true if the user wants to stop
   */
  public Demo(DemoOptions options, Listener listener, BooleanSupplier interrupted) {
    this.options = options;
    this.listener = listener;
    this.interrupted = interrupted;
    this.timeline = DemoTimeline.of(options.replicas());
    this.deadline = System.nanoTime() + options.limit().toNanos();
  }

  /**
   * Runs the demo.
   *
   * @throws DemoFailure if a process fails or the time is up
   */
  public DemoReport run() throws IOException, InterruptedException {
    createFiles();
    long forgedFrom = (long) (DemoOptions.FORGED_FROM * options.entries());
    cluster =
        new SendingCluster(new DemoWorkload(options.entries(), options.seed()), a, forgedFrom);
    startReplicas();
    connectLinks();
    start = System.nanoTime();
    commitUpTo(DemoOptions.WARM);
    countCopies();
    commitUpTo(DemoOptions.SENDER_KILLED_AT);
    if (!options.liar()) {
      kill(senders.get(DemoOptions.KILLED_SENDER));
    }
    commitUpTo(DemoOptions.RECEIVER_KILLED_AT);
    kill(receivers.get(DemoOptions.KILLED_RECEIVER));
    commitUpTo(1);
    awaitDelivery();
    double seconds = seconds();
    sample(true);

    double copiesInAll = (double) freshEntriesSent() / options.entries();
    stopReplicas();
    LogComparison logs = LogComparison.of(a, b, receivers, options.entries());
    return report(copiesInAll, logs.reports(), seconds, logs.problems());
  }

  private void countCopies() throws IOException, InterruptedException {
    awaitDelivery();
    warm = new DemoReport.Warm(seconds(), cluster.committed(), a.get(0).logBytes());
    long warmAt = cluster.committed();
    long sentWhenWarm = freshEntriesSent();
    commitUpTo(DemoOptions.COUNTED);
    awaitDelivery();
    long between = cluster.committed() - warmAt;
    copies = (double) (freshEntriesSent() - sentWhenWarm) / between;
    counted = between;
  }

  /** Returns the partial report of a demo that has failed. */
  public DemoReport unfinished() throws IOException {
    double seconds = start == 0 ? 0 : seconds();
    return report(0, List.of(), seconds, List.of("The demo did not finish."));
  }

  private DemoReport report(
      double copiesInAll, List<DemoReport.LogReport> logs, double seconds, List<String> problems)
      throws IOException {
    return new DemoReport(
        cluster == null ? 0 : cluster.committed(),
        a.isEmpty() ? 0 : a.get(0).logBytes(),
        counted,
        copies,
        copiesInAll,
        kills.stream().map(this::withPause).toList(),
        logs,
        seconds,
        warm,
        forgery(),
        timeline,
        problems);
  }

  private DemoReport.Forgery forgery() throws IOException {
    if (!options.liar() || cluster == null) {
      return null;
    }
    List<String> noticedBy = new ArrayList<>();
    for (int i = 0; i < receivers.size(); i++) {
      if (b.get(i).accusesForger()) {
        noticedBy.add(receivers.get(i).name());
      }
    }
    return new DemoReport.Forgery(
        senders.get(DemoOptions.BYZANTINE_REPLICA).name(), cluster.forgedEntries(), noticedBy);
  }

  private DemoReport.Kill withPause(DemoReport.Kill kill) {
    double until = kill.atSeconds() + DemoReport.Kill.WATCHED_SECONDS;
    double pause = 0;
    for (int i = 0; i < receivers.size(); i++) {
      if (!receivers.get(i).killed()) {
        pause = Math.max(pause, timeline.longestPause(i, kill.atSeconds(), until));
      }
    }
    return new DemoReport.Kill(
        kill.replica(), kill.pid(), kill.atSeconds(), kill.committed(), pause);
  }

  private void createFiles() throws IOException {
    List<Integer> ports = LocalPorts.next(options.replicas());
    for (int i = 0; i < options.replicas(); i++) {
      a.add(ReplicaFiles.sender(options.directory(), i, ports, options.liar()));
      b.add(ReplicaFiles.receiver(options.directory(), i, ports, options.liar()));
    }
  }

  private void startReplicas() throws IOException {
    for (int i = 0; i < options.replicas(); i++) {
      receivers.add(startReplica("B replica " + i, b.get(i)));
    }
    for (ReplicaFiles files : b) {
      while (!listens(files)) {
        pause();
      }
    }
    for (int i = 0; i < options.replicas(); i++) {
      senders.add(startReplica("A replica " + i, a.get(i)));
    }
  }

  /** A receiver publishes its link metrics only after it has bound its address. */
  private static boolean listens(ReplicaFiles receiver) throws IOException {
    StatisticsFile.Content statistics = StatisticsFile.read(receiver.statistics());
    return statistics != null && !statistics.links().isEmpty();
  }

  /**
   * Senders connect when they get their first entries, and may send some before all connections are
   * up. A small first frame keeps that out of the measurements.
   */
  private void connectLinks() throws IOException {
    cluster.commitNext(COLD_LEAD_BYTES / FRAMES_PER_LEAD);
    cluster.force();
    awaitDelivery();
  }

  private ReplicaProcess startReplica(String name, ReplicaFiles files) throws IOException {
    return ReplicaProcess.start(name, options.command(), files);
  }

  /** Commits entries up to a fraction of the total, without exceeding the lead. */
  private void commitUpTo(double fraction) throws IOException, InterruptedException {
    long target = (long) (fraction * options.entries());
    while (cluster.committed() < target) {
      if (a.get(0).logBytes() - deliveredBytes() > lead()) {
        pause();
      } else {
        cluster.commitNext(lead() / FRAMES_PER_LEAD);
        observe();
      }
    }
    cluster.force();
  }

  private int lead() {
    boolean cold = cluster.committed() < DemoOptions.WARM * options.entries();
    if (cold) {
      return COLD_LEAD_BYTES;
    }
    if (counted == 0) {
      return COUNTED_LEAD_BYTES;
    }
    return kills.size() < DemoOptions.KILLS ? LEAD_BYTES : RECOVERING_LEAD_BYTES;
  }

  private void awaitDelivery() throws IOException {
    while (deliveredBytes() < a.get(0).logBytes()) {
      pause();
    }
  }

  /** Returns the size of the shortest log among the surviving replicas of B. */
  private long deliveredBytes() throws IOException {
    long shortest = Long.MAX_VALUE;
    for (int i = 0; i < b.size(); i++) {
      if (!receivers.get(i).killed()) {
        shortest = Math.min(shortest, b.get(i).logBytes());
      }
    }
    return shortest;
  }

  /**
   * Adds the progress of each replica of B to the timeline, if a sample is due or this is the last.
   */
  private void sample(boolean last) throws IOException {
    if (start == 0) {
      return;
    }
    double now = seconds();
    if (!last && !timeline.due(now)) {
      return;
    }
    List<Long> entries = new ArrayList<>();
    for (int i = 0; i < b.size(); i++) {
      entries.add(receivers.get(i).killed() ? -1 : cluster.entriesIn(b.get(i).logBytes()));
    }
    timeline.add(now, entries);
  }

  private void pause() throws IOException {
    observe();
    LockSupport.parkNanos(PAUSE_NANOS);
  }

  private void observe() throws IOException {
    if (interrupted.getAsBoolean()) {
      throw new DemoFailure("interrupted");
    }
    for (ReplicaProcess process : processes()) {
      process.check();
    }
    sample(false);
    double delivered = (double) deliveredBytes() / Math.max(1, a.get(0).logBytes());
    listener.onProgress((long) (Math.min(1, delivered) * cluster.committed()));
    if (System.nanoTime() - deadline > 0) {
      throw new DemoFailure(
          String.format(
              Locale.ROOT,
              "not finished after %d s: %d of %d entries are committed, B's logs have %.0f %% of it",
              options.limit().toSeconds(),
              cluster.committed(),
              options.entries(),
              delivered * 100));
    }
  }

  private List<ReplicaProcess> processes() {
    List<ReplicaProcess> all = new ArrayList<>(senders);
    all.addAll(receivers);
    return all;
  }

  private void kill(ReplicaProcess process) {
    process.kill();
    kills.add(
        new DemoReport.Kill(process.name(), process.pid(), seconds(), cluster.committed(), 0));
  }

  /**
   * Returns the total of the senders' counters, after each surviving sender has updated its file.
   */
  private long freshEntriesSent() throws IOException {
    long now = System.currentTimeMillis();
    long sent = 0;
    for (int i = 0; i < a.size(); i++) {
      StatisticsFile.Content statistics = StatisticsFile.read(a.get(i).statistics());
      while (!senders.get(i).killed() && (statistics == null || statistics.updated() <= now)) {
        pause();
        statistics = StatisticsFile.read(a.get(i).statistics());
      }
      sent += entriesSent(statistics, a.get(i));
    }
    return sent;
  }

  private static long entriesSent(StatisticsFile.Content statistics, ReplicaFiles files) {
    return statistics.links().values().stream()
        .filter(numbers -> numbers.containsKey(SENT))
        .mapToLong(numbers -> numbers.get(SENT))
        .findFirst()
        .orElseThrow(() -> new DemoFailure(files.statistics() + " does not say what was sent"));
  }

  private double seconds() {
    return (System.nanoTime() - start) / 1e9;
  }

  private void stopReplicas() {
    processes().forEach(ReplicaProcess::requestStop);
    processes().forEach(ReplicaProcess::close);
    if (cluster != null) {
      cluster.close();
    }
  }

  /** Stops all processes, and keeps the files. */
  @Override
  public void close() {
    stopReplicas();
  }
}
