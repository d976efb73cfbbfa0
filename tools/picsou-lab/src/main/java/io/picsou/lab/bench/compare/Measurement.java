package io.picsou.lab.bench.compare;

import io.picsou.lab.bench.net.WireBytes;
import io.picsou.lab.bench.replica.Traffic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.DoubleStream;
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

  /** Returns the time from the first sample to the beginning of the measurement. */
  double warmupSeconds() {
    return (beginNanos() - samples.get(0).nanos()) / 1e9;
  }

  double seconds() {
    return (endNanos() - beginNanos()) / 1e9;
  }

  /** Returns the entries per second that reached every correct receiver, for each link. */
  List<Double> perLink() {
    return rates(link -> last().progress(link, guarantee) - first().progress(link, guarantee));
  }

  /**
   * Returns the entries per second that were QUACKed, for each link. It is 0 without
   * acknowledgments.
   */
  List<Double> quacks() {
    return guarantee == Guarantee.SHARE
        ? rates(link -> 0)
        : rates(link -> last().quacked(link) - first().quacked(link));
  }

  /** Returns the source's mean commit rate per link, or null without etcd or a fixed load. */
  Double committed() {
    return last().committed().isEmpty()
        ? null
        : mean(
            rates(link ->
                (last().committed().getAsLong() - first().committed().getAsLong()) / links));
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

  /** Returns the busy share of the machine's CPUs, or null if it is unknown. */
  Double cpuUtilization() {
    return last().machineCpu().utilizationSince(first().machineCpu());
  }

  private interface Growth {
    long of(int link);
  }

  private List<Double> rates(Growth growth) {
    return IntStream.range(0, links).mapToObj(link -> growth.of(link) / seconds()).toList();
  }

  /** Returns the throughput of link 0 between consecutive samples, including the warm-up. */
  List<Double> curve() {
    List<Double> rates = new ArrayList<>();
    for (int i = 1; i < samples.size(); i++) {
      FleetSample from = samples.get(i - 1);
      FleetSample to = samples.get(i);
      double seconds = (to.nanos() - from.nanos()) / 1e9;
      rates.add((to.progress(0, guarantee) - from.progress(0, guarantee)) / seconds);
    }
    return rates;
  }

  /**
   * Returns the traffic of the whole run. Within the measurement, the entries that cross differ
   * from those that are delivered by up to a window.
   *
   * @param drained a sample from after the last entry has arrived
   */
  RoundResult.Wire wire(FleetSample drained) {
    Traffic moved = Traffic.NONE;
    long entries = 0;
    long measuredEntries = 0;
    for (int link = 0; link < links; link++) {
      moved = moved.plus(drained.traffic(link));
      entries += drained.progress(link, guarantee);
      measuredEntries += last().progress(link, guarantee) - first().progress(link, guarantee);
    }
    double each = Math.max(1, entries);
    Collection<Long> copies = moved.copies().values();
    return new RoundResult.Wire(
        moved.cross() / each,
        moved.local() / each,
        moved.acks() / each,
        copies.stream().reduce(0L, Long::sum) / each,
        moved.resent(),
        moved.dropped(),
        copies.stream().reduce(0L, Long::max) / each,
        wireAtEnd == null ? null : wireAtEnd.perEntrySince(wireAtBegin, measuredEntries));
  }

  Map<String, Double> cpuSeconds() {
    Map<String, Double> used = new TreeMap<>();
    last()
        .cpuNanos()
        .forEach((side, nanos) ->
            used.put(side, (nanos - first().cpuNanos().getOrDefault(side, 0L)) / 1e9));
    return used;
  }

  Map<String, Double> peakMegabytes() {
    Map<String, Double> peaks = new TreeMap<>();
    last().peakBytes().forEach((side, bytes) -> peaks.put(side, bytes / 1e6));
    return peaks;
  }

  static double mean(List<Double> values) {
    return values.stream().flatMapToDouble(DoubleStream::of).average().orElse(0);
  }
}
