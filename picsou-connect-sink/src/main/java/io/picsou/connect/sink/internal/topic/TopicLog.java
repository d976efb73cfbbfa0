package io.picsou.connect.sink.internal.topic;

import io.picsou.core.entry.EntryHeaders;
import io.picsou.core.entry.Frame;
import io.picsou.core.entry.Frames;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.sink.SinkRecord;

/**
 * The log in a topic partition: checks that the records continue it, gathers their entries into
 * runs for the target, and knows which offset is safe once the target has got to a sequence.
 *
 * <p>What it gathers is bounded by what the worker hands to the task in one batch, as long as the
 * task pauses the partition while something waits.
 */
public final class TopicLog {
  /** The longest run that is worth copying its records together. */
  static final int COPIED_BYTES = 64 << 10;

  /** If no record arrives for this long, a search assumes that it has reached the end. */
  public static final Duration END_OF_TOPIC_TIMEOUT = Duration.ofSeconds(5);

  private final int runBytes;
  private final ArrayDeque<Frame> waiting = new ArrayDeque<>();
  private final List<Frame> run = new ArrayList<>();
  private final CommitOffsets offsets = new CommitOffsets();
  private TopicPartition partition;
  private long gatheredBytes;

  /** Whether what was gathered lies in one piece. */
  private boolean whole;

  private long last = -1;
  private long nextOffset;

  /**
   * @param runBytes about how large a run may be; the entries of one record always fit
   */
  public TopicLog(int runBytes) {
    this.runBytes = runBytes;
  }

  /**
   * Takes the partition that the log is in.
   *
   * @throws ConnectException if there are several
   */
  public void assign(Collection<TopicPartition> partitions) {
    for (TopicPartition each : partitions) {
      if (partition != null && !partition.equals(each)) {
        throw new ConnectException(
            "Partitions %s and %s are both assigned, but a log is one partition of one topic."
                    .formatted(partition, each)
                + " Name one topic with one partition in the setting topics.");
      }
      partition = each;
    }
  }

  public TopicPartition partition() {
    return partition;
  }

  /** Whether no record has come yet. */
  public boolean isNew() {
    return last < 0;
  }

  /** The sequence of the last entry that came, or -1. */
  public long last() {
    return last;
  }

  /**
   * Whether a target can take what waits next, once a record has come.
   *
   * @param applied the last sequence that the target has
   */
  public boolean continues(long applied) {
    return next() <= applied + 1 || (!waiting.isEmpty() && waiting.peek().isStart());
  }

  /** Drops what a target cannot take because entries before it are gone; false if that is all. */
  public boolean dropToStart() {
    while (!waiting.isEmpty() && !waiting.peek().isStart()) {
      waiting.remove();
    }
    return !waiting.isEmpty();
  }

  /** The first sequence that the target has not taken yet, once a record has come. */
  public long next() {
    return waiting.isEmpty() ? last + 1 : waiting.peek().first();
  }

  /** The offset behind the last record that came. */
  public long nextOffset() {
    return nextOffset;
  }

  /**
   * Takes the entries of a record. Those that came before are skipped: after a restart, or in the
   * topic of a source that delivers at least once, records repeat. There may be a gap in front of
   * the start of a snapshot.
   *
   * @throws ConnectException if entries are missing before them
   */
  public void take(Frame entries, SinkRecord record) {
    long sequence = entries.first();
    if (isNew()) {
      last = sequence - 1;
    }
    if (sequence > last + 1 && !entries.isStart()) {
      throw new ConnectException(
          "%s is entry %d, but entry %d belongs there: entries are missing in the topic. It must"
                  .formatted(RecordDecoder.place(record), sequence, last + 1)
              + " have one writer, neither compaction nor skipped records; rewrite it from the"
              + " log.");
    }
    nextOffset = record.kafkaOffset() + 1;
    if (entries.last() > last) {
      offsets.add(entries.last(), record.originalKafkaOffset());
      gather(entries.slice(Math.max(sequence, last + 1), entries.last()));
      last = entries.last();
    }
  }

  private void gather(Frame entries) {
    whole = run.isEmpty() || (whole && run.get(run.size() - 1).adjoins(entries));
    int most = whole ? runBytes : Math.min(COPIED_BYTES, runBytes);
    if (gatheredBytes + entries.sizeBytes() > most || entries.isStart()) { // a run has no gap
      endRun();
      whole = true;
    }
    run.add(entries);
    gatheredBytes += entries.sizeBytes();
  }

  /**
   * The entry before those of a record in the log: not always the one with the number before, if
   * the record tells of a gap.
   *
   * @throws ConnectException if what it tells is no such entry
   */
  public static long before(Frame entries, SinkRecord record) {
    Header gap = record.headers().lastWithName(EntryHeaders.GAP);
    if (gap == null) {
      return entries.first() - 1;
    }
    String value = String.valueOf(gap.value()); // header converters may make it a number
    if (value.matches("\\d{1,18}") && Long.parseLong(value) < entries.first()) {
      return Long.parseLong(value);
    }
    throw new ConnectException(
        "%s has %s=%s, which is no entry before %d. Check the setting header.converter."
            .formatted(RecordDecoder.place(record), EntryHeaders.GAP, value, entries.first()));
  }

  /** Makes what was gathered a run, to be called after the last record of a batch. */
  public void endRun() {
    if (!run.isEmpty()) {
      waiting.add(Frames.join(run));
      run.clear();
      gatheredBytes = 0;
    }
  }

  /** The next run for the target, or null. It stays until {@link #remove}. */
  public Frame peek() {
    return waiting.peek();
  }

  /** Removes the run that {@link #peek} gave: the target has taken it. */
  public void remove() {
    waiting.remove();
  }

  /**
   * The offset to commit when everything up to a sequence is safe; empty if there is none yet. The
   * sequence never goes down.
   */
  public Map<TopicPartition, OffsetAndMetadata> safe(long sequence) {
    long offset = offsets.behind(sequence);
    return offset < 0 ? Map.of() : Map.of(partition, new OffsetAndMetadata(offset));
  }
}
