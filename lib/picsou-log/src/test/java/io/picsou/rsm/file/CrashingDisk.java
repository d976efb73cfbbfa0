package io.picsou.rsm.file;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/**
 * A directory whose process dies at a chosen operation. In a power failure, a segment loses the
 * bytes that were not synced, and each creation or deletion since the last directory sync may be
 * undone.
 */
final class CrashingDisk implements Disk {
  /** The death of the process. */
  static final class Crash extends RuntimeException {}

  private final Map<Path, FailingDisk> segments = new TreeMap<>();
  private Set<Path> durableNames = Set.of();

  int operationsLeft = Integer.MAX_VALUE;

  private void operate() {
    if (operationsLeft-- <= 0) {
      throw new Crash();
    }
  }

  @Override
  public FileChannel open(Path file, OpenOption... options) throws IOException {
    operate();
    FailingDisk disk = new FailingDisk(file);
    if (file.toString().endsWith(".log")) {
      disk = segments.computeIfAbsent(file, FailingDisk::new);
    }
    disk.beforeChange = this::operate;
    return disk.open(file, options);
  }

  @Override
  public void delete(Path file) throws IOException {
    operate();
    Files.deleteIfExists(file);
  }

  @Override
  public void forceDirectory(Path directory) {
    operate();
    segments.keySet().removeIf(Files::notExists);
    durableNames = Set.copyOf(segments.keySet());
  }

  void cutPower(Random random) throws IOException {
    for (Map.Entry<Path, FailingDisk> segment : segments.entrySet()) {
      Path file = segment.getKey();
      if (random.nextBoolean() ? durableNames.contains(file) : Files.exists(file)) {
        segment.getValue().cutPower();
      } else {
        Files.deleteIfExists(file);
      }
    }
    segments.keySet().removeIf(Files::notExists);
    durableNames = Set.copyOf(segments.keySet());
  }
}
