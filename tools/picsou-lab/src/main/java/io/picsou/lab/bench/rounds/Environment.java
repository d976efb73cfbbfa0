package io.picsou.lab.bench.rounds;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;

/**
 * The machine and the build on which a comparison ran.
 *
 * @param commit the Git commit, followed by "+" if there are uncommitted changes, or "unknown"
 */
public record Environment(
    String time,
    String cpu,
    int cores,
    long memoryMegabytes,
    String system,
    String jvm,
    String picsou,
    String commit) {
  private static final String UNKNOWN = "unknown";

  /**
   * Describes this machine at this moment.
   *
   * @param version the version of the command, which has the commit after a plus sign
   */
  public static Environment here(String version) {
    String[] parts = version.split("\\+", 2);
    return new Environment(
        Instant.now().toString(),
        cpuModel(),
        Runtime.getRuntime().availableProcessors(),
        totalMegabytes(),
        System.getProperty("os.name") + " " + System.getProperty("os.version"),
        System.getProperty("java.vm.name") + " " + System.getProperty("java.vm.version"),
        parts[0],
        parts.length == 1 ? UNKNOWN : parts[1].replace(".dirty", "+"));
  }

  /** Returns one line with the release, the date and the machine. */
  public String text() {
    return "%s (commit %s) on %s; %s CPUs (%s), %s GB of memory, %s, %s"
        .formatted(
            picsou,
            commit,
            LocalDate.ofInstant(Instant.parse(time), ZoneOffset.UTC),
            cores,
            cpu,
            Math.round(memoryMegabytes / 1e3),
            system,
            jvm);
  }

  private static String cpuModel() {
    try {
      return Files.readAllLines(Path.of("/proc/cpuinfo")).stream()
          .filter(line -> line.startsWith("model name"))
          .map(line -> line.substring(line.indexOf(':') + 1).trim())
          .findFirst()
          .orElse(System.getProperty("os.arch"));
    } catch (IOException e) {
      return System.getProperty("os.arch");
    }
  }

  /** Returns the size of the machine's memory, or 0 if it is unknown. */
  public static long totalMegabytes() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
        ? system.getTotalMemorySize() / 1_000_000
        : 0;
  }
}
