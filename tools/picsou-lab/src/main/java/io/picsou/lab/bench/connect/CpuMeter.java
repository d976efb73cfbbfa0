package io.picsou.lab.bench.connect;

import com.google.common.collect.Maps;
import io.picsou.lab.bench.replica.CompilerMeter;
import io.picsou.lab.bench.replica.ProcessMeter;
import io.picsou.lab.bench.rounds.Metrics;
import java.util.Map;
import java.util.TreeMap;

/** Measures the CPU time of named processes, and of this one, from its construction on. */
final class CpuMeter {
  /** The name of this process, which writes the load and samples the copy. */
  private static final String CLIENT = "client";

  /** The name of the JIT compilers of all other processes. */
  private static final String COMPILERS = "compilers";

  private final Map<String, Long> pids;
  private final Map<String, CompilerMeter> compilers = new TreeMap<>();
  private final Map<String, Long> startNanos;

  /** Starts a meter that counts the time of {@link #COMPILERS} for their processes. */
  CpuMeter(Map<String, Long> others) {
    this(others, Map.of());
  }

  /** Starts a meter that reports the time of {@link #COMPILERS} separately. */
  static CpuMeter separatingCompilers(Map<String, Long> others) {
    return new CpuMeter(others, others);
  }

  private CpuMeter(Map<String, Long> others, Map<String, Long> separated) {
    pids = new TreeMap<>(others);
    pids.put(CLIENT, ProcessHandle.current().pid());
    separated.forEach((name, pid) -> compilers.put(name, new CompilerMeter(pid)));
    startNanos = nanos();
  }

  private Map<String, Long> nanos() {
    Map<String, Long> nanos = new TreeMap<>();
    pids.forEach((name, pid) -> nanos.put(name, ProcessMeter.cpuNanos(pid)));
    compilers.forEach((name, meter) -> {
      long compiling = meter.nanos(System.nanoTime());
      nanos.merge(name, -compiling, Long::sum);
      nanos.merge(COMPILERS, compiling, Long::sum);
    });
    return nanos;
  }

  /** Returns the seconds of each process so far, or 0 for one that has exited. */
  Map<String, Double> seconds() {
    Map<String, Double> seconds = new TreeMap<>();
    nanos()
        .forEach((name, now) -> seconds.put(name, Math.max(0, now - startNanos.get(name)) / 1e9));
    return seconds;
  }

  /** Adds the times of the processes and their sum, which leaves out this process. */
  static Metrics add(Metrics metrics, String name, Map<String, Double> times) {
    return metrics
        .sum(name, Maps.filterKeys(times, process -> !process.equals(CLIENT)))
        .put(name + " of the load generator", times.get(CLIENT));
  }
}
