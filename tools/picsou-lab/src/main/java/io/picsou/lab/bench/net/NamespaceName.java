package io.picsou.lab.bench.net;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a namespace, which identifies the process that owns it. Process IDs are reused, so
 * the name also includes the process's start time.
 *
 * @param startTicks the owner's start time, in clock ticks since boot
 * @param run distinguishes the networks of one owner
 * @param host the host's name within its network
 */
record NamespaceName(long pid, long startTicks, int run, String host) {
  private static final Pattern PATTERN = Pattern.compile("picsou-(\\d+)-(\\d+)-(\\d+)-(.+)");

  /**
   * The index of the start time in {@code /proc/PID/stat}, counted from the field after the command
   * name.
   */
  private static final int START_FIELD = 19;

  static NamespaceName ofThisProcess(int run, String host) throws IOException {
    long pid = ProcessHandle.current().pid();
    return new NamespaceName(pid, startTicks(pid), run, host);
  }

  /** Parses a name, or returns nothing if the namespace does not belong to a benchmark. */
  static Optional<NamespaceName> parse(String text) {
    Matcher matcher = PATTERN.matcher(text);
    if (!matcher.matches()) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          new NamespaceName(
              Long.parseLong(matcher.group(1)),
              Long.parseLong(matcher.group(2)),
              Integer.parseInt(matcher.group(3)),
              matcher.group(4)));
    } catch (NumberFormatException e) {
      return Optional.empty();
    }
  }

  boolean ownerIsAlive() throws IOException {
    return startTicks(pid) == startTicks;
  }

  /** Returns the start time of a process, or -1 if it does not exist. */
  private static long startTicks(long pid) throws IOException {
    try {
      String stat = Files.readString(Path.of("/proc", Long.toString(pid), "stat"));
      // The command name may contain spaces and parentheses.
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
      return Long.parseLong(fields[START_FIELD]);
    } catch (NoSuchFileException e) {
      return -1;
    } catch (IOException e) {
      if (Files.exists(Path.of("/proc", Long.toString(pid)))) {
        throw e;
      }
      return -1; // The process exited while its file was being read.
    }
  }

  @Override
  public String toString() {
    return "picsou-%s-%s-%s-%s".formatted(pid, startTicks, run, host);
  }
}
