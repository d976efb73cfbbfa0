package io.picsou.lab.bench.compare;

import io.picsou.lab.bench.compare.BenchDeployment.Cost;
import io.picsou.lab.bench.replica.HostSample;
import io.picsou.lab.bench.replica.MachineCpu;
import io.picsou.lab.bench.replica.ReplicaSample;
import io.picsou.lab.bench.replica.RolePlan;
import io.picsou.lab.bench.replica.Traffic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The progress and resource usage of all replicas and servers at one moment. */
final class FleetSample {
  private final List<RolePlan> roles;
  private final List<ReplicaSample> samples = new ArrayList<>();
  private final List<Long> nanos = new ArrayList<>();
  private final Map<String, Long> cpuNanos = new TreeMap<>();
  private final Map<String, Long> peakBytes = new TreeMap<>();
  private List<Long> committed = List.of();
  private MachineCpu machineCpu = MachineCpu.UNKNOWN;
  private long compileNanos;

  /** Creates an empty sample. The replicas' samples must be added in the order of these roles. */
  FleetSample(List<RolePlan> roles) {
    this.roles = roles;
  }

  void add(String side, HostSample sample) {
    samples.addAll(sample.roles());
    nanos.add(sample.nanos());
    add(side, new Cost(sample.cpuNanos(), sample.compileNanos(), sample.peakBytes()));
  }

  /** Adds the resource usage of processes to the total of a side. */
  void add(String side, Cost cost) {
    cpuNanos.merge(side, cost.cpuNanos(), Long::sum);
    compileNanos += cost.compileNanos();
    peakBytes.merge(side, cost.peakBytes(), Long::sum);
  }

  /**
   * Sets the last committed sequence of each link's source. The list is empty without etcd or a
   * fixed load.
   */
  void addCommitted(List<Long> perLink) {
    committed = perLink;
  }

  /**
   * Returns the number of entries committed on all links, or nothing without etcd or a fixed load.
   */
  OptionalLong committed() {
    return committed.isEmpty()
        ? OptionalLong.empty()
        : OptionalLong.of(committed.stream().mapToLong(Long::longValue).sum());
  }

  /** Returns the last sequence that the source of a link has committed. */
  long committed(int link) {
    return committed.get(link);
  }

  void setMachineCpu(MachineCpu reading) {
    machineCpu = reading;
  }

  MachineCpu machineCpu() {
    return machineCpu;
  }

  /**
   * Returns the time of the sample. It is a mean, because the processes respond at almost the same
   * time.
   */
  long nanos() {
    return (long) nanos.stream().mapToLong(Long::longValue).average().orElse(0);
  }

  /**
   * Returns the number of entries on a link that have reached all receivers that should get them.
   */
  long progress(int link, Guarantee guarantee) {
    Stream<ReplicaSample> receivers = of(link, RolePlan::correctReceiver);
    return guarantee == Guarantee.SHARE
        ? receivers.mapToLong(ReplicaSample::entries).sum()
        : receivers.mapToLong(ReplicaSample::sequence).min().orElse(0);
  }

  /** Returns the sum of {@link #progress} over this many links. */
  long arrived(int links, Guarantee guarantee) {
    return IntStream.range(0, links).mapToLong(link -> progress(link, guarantee)).sum();
  }

  /** Returns the highest QUACK that any sender of a link has seen. */
  long quacked(int link) {
    return senders(link).mapToLong(ReplicaSample::sequence).max().orElse(0);
  }

  /** Returns the last sequence that any sender of a link has read. */
  long read(int link) {
    return senders(link).mapToLong(ReplicaSample::read).max().orElse(0);
  }

  private Stream<ReplicaSample> senders(int link) {
    return of(link, role -> !role.kind().receiving());
  }

  private Stream<ReplicaSample> of(int link, Predicate<RolePlan> which) {
    return IntStream.range(0, samples.size())
        .filter(i -> roles.get(i).link() == link && which.test(roles.get(i)))
        .mapToObj(samples::get);
  }

  Traffic traffic(int link) {
    return of(link, role -> true).map(ReplicaSample::traffic).reduce(Traffic.NONE, Traffic::plus);
  }

  /** Returns the CPU time of the JIT compilers in all processes. */
  long compileNanos() {
    return compileNanos;
  }

  /** Returns the CPU time of each side. */
  Map<String, Long> cpuNanos() {
    return cpuNanos;
  }

  /** Returns the peak memory of each side. */
  Map<String, Long> peakBytes() {
    return peakBytes;
  }
}
