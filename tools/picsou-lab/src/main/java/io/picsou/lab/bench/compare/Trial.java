package io.picsou.lab.bench.compare;

import io.picsou.lab.bench.compare.CompareOptions.Timing;
import io.picsou.lab.bench.net.Network;
import io.picsou.lab.bench.net.WireBytes;
import io.picsou.lab.bench.replica.FaultMode;
import io.picsou.lab.bench.replica.MachineCpu;
import io.picsou.lab.bench.replica.ReplicaReport;
import io.picsou.lab.bench.replica.RolePlan;
import io.picsou.lab.bench.replica.SourcePlan;
import io.picsou.lab.bench.rounds.Metrics;
import io.picsou.lab.bench.rounds.Round;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Runs one system for one round. It warms the system up, measures it, waits for the entries that
 * are still in transit, and verifies what the receivers got.
 */
final class Trial {
  private static final long SAMPLE_INTERVAL_MILLIS = 200;

  /** Missing entries count as lost when nothing has arrived for this long. */
  private static final long STALL_TIMEOUT_NANOS = Duration.ofSeconds(60).toNanos();

  /** The same timeout for a system that is allowed to lose entries. */
  private static final long LOSS_TIMEOUT_NANOS = Duration.ofSeconds(2).toNanos();

  /** How long the other senders get to take over from one that has stopped. */
  private static final long TAKEOVER_TIMEOUT_NANOS = Duration.ofSeconds(10).toNanos();

  /**
   * A system that lags by more than this cannot keep up with its source. It would take many times
   * as long as the measurement to deliver its backlog, so the links' limits are lifted for that.
   */
  private static final double OVERLOAD_LAG_SECONDS = 5;

  private final CompareOptions options;
  private final Guarantee guarantee;
  private final RsmPair rsms;
  private final Fleet fleet;
  private final BenchDeployment.Servers servers;
  private final Network network;
  private final List<String> problems = new ArrayList<>();

  Trial(
      CompareOptions options,
      Guarantee guarantee,
      RsmPair rsms,
      Fleet fleet,
      BenchDeployment.Servers servers,
      Network network) {
    this.options = options;
    this.guarantee = guarantee;
    this.rsms = rsms;
    this.fleet = fleet;
    this.servers = servers;
    this.network = network;
  }

  /**
   * @param stopsSender whether to stop a sender at the end, which needs one link and a generated
   *     log with a fixed load
   */
  Round run(boolean stopsSender) throws IOException, InterruptedException {
    long origin = System.nanoTime();
    fleet.start(origin);
    rsms.start(origin);
    Measurement measured = measure(origin);
    boolean liftLimits = options.hosting().limits().limitsLinks() && hasLongBacklog(measured);
    network.limitLinks(!liftLimits);
    long[] last = drain();
    network.limitLinks(true);
    List<ReplicaReport> reports = fleet.report();
    Metrics metrics = new Metrics();
    measured.addRates(metrics, options.workload().bytes());
    // Entries that arrive without the limits would make the latency look better than it is.
    if (options.workload().openLoop() && guarantee != Guarantee.NOTHING && !liftLimits) {
      metrics.latency(
          new Latencies(options.workload().entriesPerSecond(), origin)
              .between(receivers(reports, 0), measured.beginNanos(), measured.endNanos()));
    }
    long lost = verify(reports, last);
    if (measured.rate() <= 0) {
      problems.add("nothing arrived everywhere while it was measured");
    }
    if (guarantee != Guarantee.NOTHING) {
      measured.addTraffic(metrics, fleet.sample());
      metrics.put("verified entries", LongStream.of(last).sum() - lost);
    }
    measured.addCosts(metrics);
    List<String> notes = new ArrayList<>();
    if (lost > 0) {
      notes.add("It lost " + lost + " entries, which its guarantee allows.");
    }
    if (stopsSender) {
      notes.add(stopSender(last[0]).note());
    }
    return metrics.round(problems, notes);
  }

  /**
   * Stops the first sender, which is the leader in LL and OTU, and commits another second of the
   * load.
   */
  private SenderLoss stopSender(long delivered) throws IOException, InterruptedException {
    long[] last = {delivered + (long) options.workload().entriesPerSecond()};
    fleet.stopFirstSender();
    fleet.finish(last);
    if (!awaitArrival(
        last, guarantee == Guarantee.SHARE ? LOSS_TIMEOUT_NANOS : TAKEOVER_TIMEOUT_NANOS)) {
      return guarantee == Guarantee.SHARE ? SenderLoss.LOSES_ENTRIES : SenderLoss.STALLS;
    }
    verify(fleet.report(), last);
    return SenderLoss.CONTINUES;
  }

  /** Without etcd or a fixed load, the log grows as fast as it is read, and fills all buffers. */
  private boolean hasLongBacklog(Measurement measured) {
    Double lag = measured.lagSeconds();
    return lag == null
        || (options.workload().source() == CompareOptions.Source.ETCD
            && lag > OVERLOAD_LAG_SECONDS);
  }

  private Measurement measure(long originNanos) throws IOException, InterruptedException {
    Timing timing = options.timing();
    Measurement measured = new Measurement(guarantee, links());
    boolean faulty = options.clusters().faults() != FaultMode.CORRECT;
    boolean catchesUp = faulty && guarantee == Guarantee.EVERYTHING;
    WarmUp warmUp =
        new WarmUp(timing, guarantee, catchesUp ? options.workload().entriesPerSecond() : 0);
    FleetSample warm = sampleUntil(measured, originNanos, warmUp::over);
    measured.begin();
    WireBytes before = network.wireBytes().orElse(null);
    double end = seconds(originNanos) + timing.seconds();
    // On a busy machine, a short measurement may see no arrival. It is then extended.
    double stalled = end + STALL_TIMEOUT_NANOS / 1e9;
    sampleUntil(measured, originNanos, (at, now) -> at >= (hasMoved(warm, now) ? end : stalled));
    measured.setWireBytes(before, network.wireBytes().orElse(null));
    return measured;
  }

  private boolean hasMoved(FleetSample from, FleetSample to) {
    return IntStream.range(0, links())
        .allMatch(link -> to.progress(link, guarantee) > from.progress(link, guarantee));
  }

  private int links() {
    return guarantee == Guarantee.NOTHING ? 1 : options.clusters().links();
  }

  private interface EndCondition {
    boolean reached(double seconds, FleetSample sample);
  }

  private FleetSample sampleUntil(Measurement measured, long originNanos, EndCondition end)
      throws IOException, InterruptedException {
    FleetSample sample;
    do {
      Thread.sleep(SAMPLE_INTERVAL_MILLIS);
      sample = sample(originNanos);
      measured.add(sample);
    } while (!end.reached(seconds(originNanos), sample));
    return sample;
  }

  private static double seconds(long originNanos) {
    return (System.nanoTime() - originNanos) / 1e9;
  }

  private FleetSample sample(long originNanos) throws IOException, InterruptedException {
    FleetSample sample = fleet.sample();
    sample.addCommitted(committed(sample.nanos() - originNanos));
    sample.setMachineCpu(MachineCpu.now());
    servers.cost().ifPresent(cost -> sample.add("servers", cost));
    rsms.cost().ifPresent(cost -> sample.add("etcd", cost));
    return sample;
  }

  /** A log that no etcd cluster commits grows at the rate of the load, if there is one. */
  private List<Long> committed(long elapsedNanos) throws IOException {
    List<Long> committed = rsms.committed();
    if (!committed.isEmpty() || !options.workload().openLoop() || guarantee == Guarantee.NOTHING) {
      return committed;
    }
    long due = (long) (elapsedNanos / 1e9 * options.workload().entriesPerSecond());
    return Collections.nCopies(links(), due);
  }

  /**
   * Lets all senders continue to the same last entry, and waits until it has arrived.
   *
   * @return the last sequence of each link
   */
  private long[] drain() throws IOException, InterruptedException {
    fleet.pause();
    rsms.stop();
    FleetSample paused = fleet.sample();
    requireLogNotExhausted(paused);
    long[] last = new long[links()];
    for (int link = 0; link < last.length; link++) {
      last[link] = rsms.last(link, paused.read(link));
    }
    if (guarantee != Guarantee.NOTHING) {
      fleet.finish(last);
      awaitArrival(
          last, guarantee == Guarantee.EVERYTHING ? STALL_TIMEOUT_NANOS : LOSS_TIMEOUT_NANOS);
    }
    return last;
  }

  /** Waits until the receivers have all entries. Returns false if none arrives for the timeout. */
  private boolean awaitArrival(long[] last, long timeoutNanos)
      throws IOException, InterruptedException {
    long sent = LongStream.of(last).sum();
    long before = -1;
    long since = System.nanoTime();
    while (System.nanoTime() - since < timeoutNanos) {
      long progress = fleet.sample().arrived(links(), guarantee);
      if (progress >= sent) {
        return true;
      }
      if (progress > before) {
        before = progress;
        since = System.nanoTime();
      }
      Thread.sleep(SAMPLE_INTERVAL_MILLIS / 4);
    }
    return false;
  }

  /**
   * Fails if the log file ended during the run, because the idle time would distort the results.
   */
  private void requireLogNotExhausted(FleetSample paused) throws IOException {
    SourcePlan source = rsms.source(0, 0);
    if (source != null && source.entries() > 0 && paused.read(0) >= source.entries()) {
      throw new IOException(
          String.format(
                  Locale.ROOT,
                  "the log file of %,d entries ended before the run did; shorten --seconds or --warmup, or",
                  source.entries())
              + " use --source generator");
    }
  }

  /** Records the violations of the guarantee, and returns the number of entries lost within it. */
  private long verify(List<ReplicaReport> reports, long[] last) throws InterruptedException {
    long lost = 0;
    for (int link = 0; link < last.length && guarantee != Guarantee.NOTHING; link++) {
      ReceiverVerification verification =
          new ReceiverVerification(rsms.source(link, 0), last[link]);
      List<String> names = names(link);
      if (guarantee == Guarantee.SHARE) {
        lost += verification.shares(names, receivers(reports, link));
      } else {
        verification.everything(names, receivers(reports, link));
      }
      problems.addAll(verification.problems());
    }
    if (problems.isEmpty() && lost == 0) {
      problems.addAll(rsms.differences(last));
    }
    return lost;
  }

  private List<String> names(int link) {
    return fleet.roles().stream()
        .filter(role -> role.link() == link && role.correctReceiver())
        .map(RolePlan::name)
        .toList();
  }

  private List<ReplicaReport> receivers(List<ReplicaReport> reports, int link) {
    List<ReplicaReport> found = new ArrayList<>();
    for (int i = 0; i < reports.size(); i++) {
      RolePlan role = fleet.roles().get(i);
      if (role.link() == link && role.correctReceiver()) {
        found.add(reports.get(i));
      }
    }
    return found;
  }
}
