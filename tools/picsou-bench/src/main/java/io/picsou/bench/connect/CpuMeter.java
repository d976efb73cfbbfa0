package io.picsou.bench.connect;

import io.picsou.bench.replica.ProcessMeter;
import java.util.Map;
import java.util.TreeMap;

/** Measures the CPU time of named processes, and of this one, from its construction on. */
public final class CpuMeter {
  /** The name of this process, which writes the load and samples the copy. */
  public static final String CLIENT = "client";

  private final Map<String, Long> pids;
  private final Map<String, Long> startNanos = new TreeMap<>();

  CpuMeter(Map<String, Long> others) {
    pids = new TreeMap<>(others);
    pids.put(CLIENT, ProcessHandle.current().pid());
    pids.forEach((name, pid) -> startNanos.put(name, ProcessMeter.cpuNanos(pid)));
  }

  /** Returns the time of each process so far, or 0 for one that has exited. */
  Map<String, Double> seconds() {
    Map<String, Double> seconds = new TreeMap<>();
    pids.forEach(
        (name, pid) ->
            seconds.put(
                name, Math.max(0, ProcessMeter.cpuNanos(pid) - startNanos.get(name)) / 1e9));
    return seconds;
  }
}
