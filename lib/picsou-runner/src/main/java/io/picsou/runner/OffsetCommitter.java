package io.picsou.runner;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Commits the records that all sinks have confirmed, on its own thread. It saves their offsets
 * before it calls the source task's {@code commitRecord}, so a task is never told about a record
 * that it would read again after a restart.
 */
final class OffsetCommitter extends Worker {
  /** The maximum time between two commits, in case a wake-up is missed. */
  private static final Duration IDLE = Duration.ofSeconds(1);

  private final List<SourceWorker> sources;
  private final OffsetsFile offsets;

  OffsetCommitter(
      List<SourceWorker> sources, OffsetsFile offsets, BiConsumer<String, Throwable> onFailure) {
    super("offsets", onFailure);
    this.sources = sources;
    this.offsets = offsets;
  }

  @Override
  void work() throws InterruptedException {
    while (!stopping()) {
      if (!commitConfirmed()) {
        park(IDLE.toNanos());
      }
    }
    commitConfirmed();
  }

  /** Commits all confirmed records. Returns whether there were any. */
  private boolean commitConfirmed() throws InterruptedException {
    Map<SourceWorker, List<InFlightRecords.Released>> released = new LinkedHashMap<>();
    for (SourceWorker source : sources) {
      List<InFlightRecords.Released> runs = source.release();
      if (!runs.isEmpty()) {
        released.put(source, runs);
        offsets.confirmed(source.name(), runs);
      }
    }
    save();
    for (Map.Entry<SourceWorker, List<InFlightRecords.Released>> entry : released.entrySet()) {
      entry.getKey().committed(entry.getValue());
    }
    sources.forEach(SourceWorker::settle);
    return !released.isEmpty();
  }

  private void save() {
    try {
      offsets.save();
    } catch (IOException e) {
      throw new UncheckedIOException("the offsets cannot be saved: " + e.getMessage(), e);
    }
  }
}
