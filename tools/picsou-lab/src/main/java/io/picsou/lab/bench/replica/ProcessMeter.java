package io.picsou.lab.bench.replica;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Reads the CPU time and the peak memory of processes. */
public final class ProcessMeter {
  private static final Path PROCESSES = Path.of("/proc");
  private static final String PEAK = "VmHWM:";

  private ProcessMeter() {}

  /** Returns the CPU time of this process, or 0 if the platform does not report it. */
  static long cpuNanos() {
    return ManagementFactory.getOperatingSystemMXBean()
            instanceof com.sun.management.OperatingSystemMXBean system
        ? system.getProcessCpuTime()
        : 0;
  }

  /** Returns the CPU time of another process. Its resolution is 10 ms on Linux. */
  public static long cpuNanos(long pid) {
    return ProcessHandle.of(pid)
        .flatMap(process -> process.info().totalCpuDuration())
        .map(Duration::toNanos)
        .orElse(0L);
  }

  /**
   * Returns the peak resident memory of this process, or the JVM's committed memory if the platform
   * does not report it.
   */
  static long peakBytes() {
    long peak = peakBytes(ProcessHandle.current().pid());
    if (peak > 0) {
      return peak;
    }
    MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
    return memory.getHeapMemoryUsage().getCommitted()
        + memory.getNonHeapMemoryUsage().getCommitted();
  }

  /** Returns the peak resident memory of a process, or 0 if the platform does not report it. */
  public static long peakBytes(long pid) {
    Path status = PROCESSES.resolve(pid + "/status");
    try {
      if (!Files.exists(status)) {
        return 0;
      }
      return Files.readAllLines(status).stream()
          .filter(line -> line.startsWith(PEAK))
          .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
          .findFirst()
          .orElse(0);
    } catch (IOException e) {
      return 0; // The process has just exited.
    }
  }
}
