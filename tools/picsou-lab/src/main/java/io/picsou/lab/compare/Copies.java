package io.picsou.lab.compare;

import io.picsou.common.Timer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/** Watches the receivers' files from outside, in the same way for each system. Not thread-safe. */
final class Copies {
  /** Fails if a replica has exited. */
  interface HealthCheck {
    void run() throws IOException;
  }

  private static final long POLL_MILLIS = 1;
  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(60);

  private final List<Path> files;
  private final HealthCheck health;
  private final Supplier<String> output;
  private final long[] sizes;
  private final Timer stall = Timer.start(STALL_TIMEOUT);

  /** The output is that of the replicas, for the error after a stall. */
  Copies(List<Path> files, HealthCheck health, Supplier<String> output) {
    this.output = output;
    this.files = files;
    this.health = health;
    this.sizes = new long[files.size()];
  }

  /**
   * Waits a moment, and returns the size of the shortest copy.
   *
   * @throws IOException if a replica has exited, or no copy has grown for a minute
   */
  long poll() throws IOException, InterruptedException {
    Thread.sleep(POLL_MILLIS);
    health.run();
    for (int i = 0; i < sizes.length; i++) {
      // A copy that does not exist yet has the length 0.
      long size = files.get(i).toFile().length();
      if (size > sizes[i]) {
        sizes[i] = size;
        stall.reset();
      }
    }
    if (stall.isExpired()) {
      throw new IOException(
          "No copy has grown for %s s. Their sizes are %s.%n%s"
              .formatted(STALL_TIMEOUT.toSeconds(), Arrays.toString(sizes), output.get()));
    }
    return Arrays.stream(sizes).min().orElseThrow();
  }

  /** Waits until all copies have a size, and returns the longest time that one took to grow. */
  Duration await(long bytes) throws IOException, InterruptedException {
    stall.reset();
    long[] nanos = new long[sizes.length];
    long previous = System.nanoTime();
    for (long shortest = 0; shortest < bytes; ) {
      long[] before = sizes.clone();
      shortest = poll();
      long now = System.nanoTime();
      for (int i = 0; i < sizes.length; i++) {
        if (sizes[i] > 0 && before[i] < bytes) {
          nanos[i] += now - previous;
        }
      }
      previous = now;
    }
    return Duration.ofNanos(Arrays.stream(nanos).max().orElseThrow());
  }

  /** Returns a sentence for each copy that does not equal the log byte for byte. */
  List<String> differences(Path log) throws IOException {
    List<String> problems = new ArrayList<>();
    for (int i = 0; i < files.size(); i++) {
      long position = Files.mismatch(log, files.get(i));
      if (position >= 0) {
        problems.add("the copy of receiver %s differs at byte %s".formatted(i, position));
      }
    }
    return problems;
  }
}
