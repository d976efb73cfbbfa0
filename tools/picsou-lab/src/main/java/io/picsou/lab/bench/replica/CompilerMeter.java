package io.picsou.lab.bench.replica;

import java.io.IOException;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Measures the CPU time of a JVM's JIT compilers. On Linux, it reads the CPU time of the compiler
 * threads. The JVM itself reports only finished compilations, so it would look idle during a long
 * one. Not thread-safe.
 */
public final class CompilerMeter {
  /** The interval between scans for compiler threads, which the JVM starts and stops on demand. */
  private static final long SCAN_INTERVAL_NANOS = 2_000_000_000L;

  /** A part of a compiler thread's name, which Linux truncates to 15 characters. */
  private static final String NAME = "CompilerTh";

  /** The file whose first field is a thread's CPU time in nanoseconds. */
  private static final String STATISTICS = "schedstat";

  private final long pid;
  private final Path threads;
  private final Map<Path, Long> nanosByThread = new HashMap<>();
  private long totalNanos;
  private boolean scanned;
  private long scannedAtNanos;

  public CompilerMeter(long pid) {
    this.pid = pid;
    this.threads = Path.of("/proc", "" + pid, "task");
  }

  /** Returns the compilers' CPU time so far. For another process, it is 0 except on Linux. */
  public long nanos(long nowNanos) {
    if (!Files.exists(threads.resolveSibling(STATISTICS))) {
      return finishedCompilationNanos();
    }
    if (!scanned || nowNanos - scannedAtNanos >= SCAN_INTERVAL_NANOS) {
      scanned = true;
      scannedAtNanos = nowNanos;
      List<Path> compilerThreads = compilerThreads();
      nanosByThread.keySet().retainAll(compilerThreads);
      compilerThreads.forEach(thread -> nanosByThread.putIfAbsent(thread, 0L));
    }
    nanosByThread.replaceAll(this::addGrowth);
    return totalNanos;
  }

  private long addGrowth(Path thread, long before) {
    long now = Math.max(before, cpuNanos(thread));
    totalNanos += now - before;
    return now;
  }

  private List<Path> compilerThreads() {
    try (Stream<Path> all = Files.list(threads)) {
      return all.filter(thread -> read(thread, "comm").contains(NAME)).toList();
    } catch (IOException e) {
      return List.of();
    }
  }

  private static long cpuNanos(Path thread) {
    String statistics = read(thread, STATISTICS);
    return statistics.isEmpty() ? 0 : Long.parseLong(statistics.split(" ")[0]);
  }

  /** Returns the content of a thread's file, or "" if the thread has exited. */
  private static String read(Path thread, String file) {
    try {
      return Files.readString(thread.resolve(file)).strip();
    } catch (IOException e) {
      return "";
    }
  }

  private long finishedCompilationNanos() {
    CompilationMXBean compilers = ManagementFactory.getCompilationMXBean();
    return pid == ProcessHandle.current().pid()
            && compilers != null
            && compilers.isCompilationTimeMonitoringSupported()
        ? Duration.ofMillis(compilers.getTotalCompilationTime()).toNanos()
        : 0;
  }
}
