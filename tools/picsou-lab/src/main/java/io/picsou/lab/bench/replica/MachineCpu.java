package io.picsou.lab.bench.replica;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * The time that all CPUs of the machine have spent since it booted, in clock ticks. Unlike the CPU
 * time of single processes, it includes the kernel's networking, the delay line and the clients. It
 * therefore shows whether the CPUs were the bottleneck of a measurement.
 */
public record MachineCpu(long busyTicks, long totalTicks) {
  /** The reading on a system without {@code /proc/stat}. */
  public static final MachineCpu UNKNOWN = new MachineCpu(0, 0);

  private static final Path STAT = Path.of("/proc/stat");

  /** The columns user to steal. The two guest columns after them are included in the others. */
  private static final int COLUMNS = 8;

  private static final int IDLE = 3;
  private static final int IOWAIT = 4;

  public static MachineCpu now() throws IOException {
    return Files.exists(STAT) ? parse(Files.readAllLines(STAT).get(0)) : UNKNOWN;
  }

  /** Parses the first line of {@code /proc/stat}. */
  static MachineCpu parse(String line) {
    long[] ticks =
        Arrays.stream(line.split(" +")).skip(1).limit(COLUMNS).mapToLong(Long::parseLong).toArray();
    long total = Arrays.stream(ticks).sum();
    return new MachineCpu(total - ticks[IDLE] - ticks[IOWAIT], total);
  }

  /** Returns the busy share of all CPUs since an earlier reading, or null if it is unknown. */
  public Double utilizationSince(MachineCpu earlier) {
    long total = totalTicks - earlier.totalTicks;
    return total <= 0 ? null : (busyTicks - earlier.busyTicks) / (double) total;
  }
}
