package io.picsou.lab.bench.compare;

import com.google.common.collect.Maps;
import io.picsou.lab.bench.net.WireBytes;
import io.picsou.lab.bench.replica.Traffic;
import io.picsou.lab.bench.rounds.Metrics;
import io.picsou.lab.bench.rounds.Round;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/** Collects the samples of one run, and computes its metrics from those after the warm-up. */
final class Measurement {
  private final Guarantee guarantee;
  private final int links;
  private final List<FleetSample> samples = new ArrayList<>();
  private int begin;
  private WireBytes wireAtBegin;
  private WireBytes wireAtEnd;

  Measurement(Guarantee guarantee, int links) {
    this.guarantee = guarantee;
    this.links = links;
  }

  void add(FleetSample sample) {
    samples.add(sample);
  }

  /** Ends the warm-up. The measurement begins with the sample that was added last. */
  void begin() {
    begin = samples.size() - 1;
  }

  /** Sets what the network had counted when the measurement began, and when it ended. */
  void setWireBytes(WireBytes atBegin, WireBytes atEnd) {
    wireAtBegin = atBegin;
    wireAtEnd = atEnd;
  }

  private FleetSample first() {
    return samples.get(begin);
  }

  private FleetSample last() {
    return samples.get(samples.size() - 1);
  }

  long beginNanos() {
    return first().nanos();
  }

  long endNanos() {
    return last().nanos();
  }

  private double seconds() {
    return (endNanos() - beginNanos()) / 1e9;
  }

  /** Returns the entries per second that reached every correct receiver, as a mean of the links. */
  double rate() {
    return rate(sample -> sample.arrived(links, guarantee));
  }

  private double rate(ToLongFunction<FleetSample> total) {
    return (total.applyAsLong(last()) - total.applyAsLong(first())) / seconds() / links;
  }

  /** Adds the rates, and the lag behind a source that commits at its own pace. */
  void addRates(Metrics metrics, int entryBytes) {
    metrics.put(Round.RATE, rate()).put(Metrics.MEGABYTES, rate() * entryBytes / 1e6);
    for (int link = 0; link < links && links > 1; link++) {
      long entries = last().progress(link, guarantee) - first().progress(link, guarantee);
      String sender = ClusterOptions.NAMES.get(ClusterOptions.sending(link));
      metrics.put(Round.RATE + " from " + sender, entries / seconds());
    }
    if (guarantee == Guarantee.EVERYTHING) {
      metrics.put(
          Metrics.QUACKS,
          rate(sample -> IntStream.range(0, links).mapToLong(sample::quacked).sum()));
    }
    if (last().committed().isPresent()) {
      metrics.put(Metrics.COMMITTED, rate(sample -> sample.committed().getAsLong()));
      metrics.put(Metrics.LAG, 1_000 * lagSeconds());
    }
  }

  /**
   * Returns the highest lag of any link during the measurement, or null without etcd or a fixed
   * load. The lag is the age of the oldest committed entry that some correct receiver still lacks.
   */
  Double lagSeconds() {
    if (last().committed().isEmpty()) {
      return null;
    }
    double highest = 0;
    for (FleetSample sample : samples.subList(begin, samples.size())) {
      for (int link = 0; link < links; link++) {
        long missing = sample.progress(link, guarantee) + 1;
        if (missing <= sample.committed(link)) {
          highest = Math.max(highest, (sample.nanos() - commitNanos(link, missing)) / 1e9);
        }
      }
    }
    return highest;
  }

  /** Estimates when an entry was committed, by interpolation between the samples around it. */
  private long commitNanos(int link, long sequence) {
    int next = 0;
    while (samples.get(next).committed(link) < sequence) {
      next++;
    }
    FleetSample after = samples.get(next);
    if (next == 0) {
      return after.nanos();
    }
    FleetSample before = samples.get(next - 1);
    double share =
        (double) (sequence - before.committed(link))
            / (after.committed(link) - before.committed(link));
    return before.nanos() + (long) (share * (after.nanos() - before.nanos()));
  }

  /**
   * Adds the traffic of the whole run. Within the measurement, the entries that cross differ from
   * those that are delivered by up to a window.
   *
   * @param drained a sample from after the last entry has arrived
   */
  void addTraffic(Metrics metrics, FleetSample drained) {
    Traffic moved =
        IntStream.range(0, links).mapToObj(drained::traffic).reduce(Traffic.NONE, Traffic::plus);
    double entries = Math.max(1, drained.arrived(links, guarantee));
    Collection<Long> copies = moved.copies().values();
    metrics
        .put(Metrics.COPIES, copies.stream().reduce(0L, Long::sum) / entries)
        .put(Comparison.BUSIEST_SENDER, copies.stream().reduce(0L, Long::max) / entries)
        .put(Metrics.CROSS_BYTES, moved.cross() / entries)
        .put(Metrics.LOCAL_BYTES, moved.local() / entries)
        .put(Metrics.ACK_BYTES, moved.acks() / entries)
        .put(Metrics.RESENT, moved.resent())
        .put(Metrics.DROPPED, moved.dropped());
    if (wireAtEnd != null) {
      long measured = last().arrived(links, guarantee) - first().arrived(links, guarantee);
      metrics.wire(wireAtEnd.perEntrySince(wireAtBegin, measured));
    }
  }

  /** Adds the CPU time of the measurement, the peak memory since the start, and the durations. */
  void addCosts(Metrics metrics) {
    Map<String, Long> before = first().cpuNanos();
    metrics
        .sum(
            "CPU s",
            Maps.transformEntries(
                last().cpuNanos(), (side, nanos) -> (nanos - before.getOrDefault(side, 0L)) / 1e9))
        .machineCpu(last().machineCpu().utilizationSince(first().machineCpu()))
        .sum("peak MB", Maps.transformValues(last().peakBytes(), bytes -> bytes / 1e6))
        .put("warm-up s", (beginNanos() - samples.get(0).nanos()) / 1e9)
        .put("measured s", seconds());
  }
}
