package io.picsou.runner;

import io.picsou.common.connect.SourceHealth;
import io.picsou.runner.ReplayIndex.Position;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads records that a topic no longer holds, with a second task of the topic's source.
 *
 * <p>Records that the source fails to read count as deleted. As after retention in Kafka, the sink
 * then gets the earliest record that is left, and decides what the gap means. A retriable failure
 * proves nothing, and leaves the state unchanged. Not thread-safe.
 */
final class Replay implements AutoCloseable {
  /** The only source of a topic. */
  interface Source {
    /** Returns whether the task has neither tried to identify its log yet, nor failed. */
    boolean isStarting();

    /** Returns the fingerprint that the log had when the task started. */
    Optional<String> fingerprint();

    /** Returns the running checksum at which the task started. */
    default Optional<String> checksum() {
      return Optional.empty();
    }

    /** Returns whether a second task can read the records again. */
    boolean isRepeatable();

    /** Starts such a task. */
    SourceTask startAt(Position position);
  }

  private enum State {
    /** Reads from a recorded position. If that is deleted, the wanted record may still exist. */
    FROM_INDEX,

    /** Reads from the wanted record. If that is deleted, {@link #SEARCHING} follows. */
    FROM_RECORD,

    /** Bisects the offsets to find the earliest record, and then reads {@link #FROM_RECORD}. */
    SEARCHING
  }

  private static final Logger log = LoggerFactory.getLogger(Replay.class);

  private final Topic topic;
  private final ReplayIndex index;
  private final Source source;
  private State state;

  /** The next offset that the sink can get. After a gap, it is beyond the sink's position. */
  private long wanted;

  /** While searching: the lowest offset that is known to exist, and the one that is being tried. */
  private long existing;

  private long tried;

  /**
   * Whether the source is known to read the log that it has read before. Another log may begin
   * alike, so a task at the newest position checks that first, unless this replay continues an
   * earlier one. It checks again after a failure, which may mean that the log was replaced.
   */
  private boolean verified;

  private boolean verifying;
  private boolean warned;

  /** The running task or null, and the position at which its next batch begins. */
  private SourceTask task;

  private Position next;

  /** The topic offsets that the running task may read. They are verified files of a rotated log. */
  private long spanFirst;

  private long spanEnd;

  /** The position after the first record of the last returned batch, or null. */
  private Position lastBatch;

  Replay(Topic topic, Source source, long offset) {
    this.topic = topic;
    this.index = topic.replayIndex();
    this.source = source;

    this.wanted = Math.max(offset, index.earliest());
    Map<String, ?> newest = topic.isLog() ? index.newest().offset() : null;
    this.verified = !isVerifiable(topic);
    // Starting too early may cost a snapshot, so it must at least save a scan or a verification.
    Position known = index.before(wanted);
    boolean helps =
        newest == null || LogOffsets.hasHints(newest) || (!verified && index.isEnd(known));
    this.state = helps && known.next() >= index.earliest() ? State.FROM_INDEX : State.FROM_RECORD;
  }

  private static boolean isVerifiable(Topic topic) {
    Map<String, ?> newest = topic.replayIndex().newest().offset();
    // Each offset from which a rotated log is read identifies its own file.
    return topic.isLog()
        && topic.rotationIndex().isEmpty()
        && newest != null
        && LogOffsets.identifiesLog(newest);
  }

  /** Returns whether a failure is an I/O error that does not show that anything was deleted. */
  private static boolean isOutage(RuntimeException failure) {
    Throwable cause = failure.getCause();
    return failure instanceof ConnectException
        && cause instanceof IOException
        && !(cause instanceof NoSuchFileException || cause instanceof FileNotFoundException);
  }

  /** Returns the next records, or none if the source has none at the moment. */
  List<SinkRecord> read() throws InterruptedException {
    while (wanted < topic.firstHeld()) {
      List<SourceRecord> polled;
      try {
        polled = poll();
      } catch (RetriableException e) {
        warnOnce("cannot be read again yet", e);
        return List.of();
      } catch (RuntimeException e) {
        if (isOutage(e)) {
          warnOnce("cannot be read again yet", e);
          return List.of();
        }
        onDeleted(e);
        continue;
      }
      if (verifying && (!polled.isEmpty() || ((SourceHealth) task).outage() == null)) {
        verified = true;
        stopTask();
      } else if (polled.isEmpty()) {
        return List.of();
      } else if (state == State.SEARCHING) {
        existing = Math.max(wanted, spanFirst);
        continueSearch();
      } else {
        List<SinkRecord> records = select(Batch.of(topic, next.next(), polled, 0));
        if (!records.isEmpty()) {
          return records;
        }
      }
    }
    stopTask();
    return topic.read(wanted);
  }

  private List<SourceRecord> poll() throws InterruptedException {
    if (task != null && wanted >= spanEnd) {
      List<SourceRecord> polled = pollNextFile();
      if (!polled.isEmpty()) {
        return polled;
      }
      stopTask();
    }
    if (task == null) {
      tried = state == State.SEARCHING ? wanted + (existing - wanted) / 2 : wanted;
      next = findStart();
      verifying = !verified && !index.isEnd(next);
      task = source.startAt(verifying ? index.newest() : next);
    }
    return Objects.requireNonNullElse(task.poll(), List.of());
  }

  /** Continuing in the next file saves a search of the directory. A failure proves nothing. */
  private List<SourceRecord> pollNextFile() throws InterruptedException {
    try {
      return Objects.requireNonNullElse(task.poll(), List.of());
    } catch (ConnectException e) {
      log.debug("topic {}: the file of offset {} must be searched for", topic.name(), wanted, e);
      return List.of();
    }
  }

  private Position findStart() throws InterruptedException {
    Position known = index.before(tried);
    spanFirst = tried;
    spanEnd = Long.MAX_VALUE;
    if (topic.rotationIndex().isEmpty()) {
      return state == State.FROM_INDEX || !topic.isLog()
          ? known
          : LogOffsets.between(known, tried, index.after(tried));
    }
    RotationIndex files = topic.rotationIndex().get();
    RotationIndex.Span span = enterSpan(files);
    if (span.verifier().isPresent()) {
      files.restore(RotationScan.fileEnds(topic, source, span.start(), span.verifier().get()));
      span = enterSpan(files);
    }
    return state == State.FROM_INDEX ? span.startNear(known) : span.start();
  }

  private RotationIndex.Span enterSpan(RotationIndex files) {
    RotationIndex.Span span =
        files
            .spanAt(tried)
            .orElseThrow(() -> new ConnectException("no recorded offset identifies its file"));
    spanFirst = span.first();
    spanEnd = span.end();
    return span;
  }

  /** Returns the wanted records of a batch, up to those that the topic holds. */
  private List<SinkRecord> select(Batch batch) {
    if (batch.first() == spanEnd) {
      spanEnd =
          topic.rotationIndex().orElseThrow().verifiedEnd(batch.positionAfter(1)).orElse(spanEnd);
    }
    long held = Math.min(topic.firstHeld(), spanEnd);
    List<SinkRecord> records = batch.between(wanted, held);
    if (!records.isEmpty()) {

      lastBatch = batch.positionAfter(1);
    }
    wanted = Math.max(wanted, Math.min(batch.end(), held));
    next = batch.endPosition();
    if (wanted >= spanEnd) {
      state = State.FROM_INDEX;
    }
    if (batch.end() > held) {
      stopTask();
    } else {
      index.passed(next);
    }
    return records;
  }

  private void onDeleted(RuntimeException failure) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    verified = !isVerifiable(topic);
    if (state == State.FROM_INDEX && !verifying) {
      stopTask();
      state = State.FROM_RECORD;
      return;
    }
    if (state != State.SEARCHING) {
      warned = false;
      warnOnce("is gone, so the sink gets the earliest record that is left", failure);
      existing = topic.firstHeld();
    }
    long afterFailure = spanEnd == Long.MAX_VALUE ? Math.max(wanted, tried) + 1 : spanEnd;
    wanted = verifying ? existing : Math.min(existing, afterFailure);
    index.deletedBefore(wanted);
    continueSearch();
  }

  private void continueSearch() {
    stopTask();
    state = wanted < existing ? State.SEARCHING : State.FROM_RECORD;
  }

  private void warnOnce(String what, RuntimeException failure) {
    if (!warned) {
      warned = true;
      log.warn(
          "topic {}: offset {} {}: {}", topic.name(), wanted, what, RetryBackoff.describe(failure));
    }
  }

  private void stopTask() {
    SourceTask running = task;
    task = null;
    if (running != null) {
      running.stop();
    }
  }

  @Override
  public void close() {
    if (lastBatch != null) {
      index.ended(lastBatch); // The next replay may need part of that batch.
    }
    stopTask();
  }
}
