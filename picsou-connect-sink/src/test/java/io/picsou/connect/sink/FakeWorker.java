package io.picsou.connect.sink;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.EntryHeaders;
import io.picsou.core.entry.Frame;
import io.picsou.core.entry.Header;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.metrics.JmxReporter;
import org.apache.kafka.common.metrics.KafkaMetricsContext;
import org.apache.kafka.common.metrics.Measurable;
import org.apache.kafka.common.metrics.MetricConfig;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.sink.ErrantRecordReporter;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTask;
import org.apache.kafka.connect.sink.SinkTaskContext;

/** A worker with one topic partition and one sink task, single-stepped by the test. */
public final class FakeWorker implements SinkTaskContext {
  static final TopicPartition PARTITION = new TopicPartition("log", 0);

  public final TreeMap<Long, SinkRecord> topic = new TreeMap<>();
  public final Set<TopicPartition> pausedPartitions = new HashSet<>();
  public final List<Long> seeks = new ArrayList<>();

  /** The offsets of the records that the task reported as errant. */
  final List<Long> reported = new ArrayList<>();

  int batch = 500;

  /** How many entries a record packs. */
  int pack = 1;

  /** The records that a converter or a transform drops. */
  Predicate<SinkRecord> drops = record -> false;

  /**
   * Whether the broker answers no fetch. The lag then keeps its value, as that of a real consumer
   * does.
   */
  boolean silent;

  /**
   * Whether a position that is out of range moves to the end of the topic, and not to its start.
   */
  boolean resetsToLatest;

  private double lag;
  long position;
  long committed;
  public boolean paused;
  public long timeout = -1;
  public boolean commitRequested;
  private Long rewind;
  private SinkTask task;

  /** Starts a task and assigns it the partition. */
  public void run(SinkTask toRun, Map<String, String> settings) {
    task = toRun;
    task.initialize(this);
    task.start(settings);
    position = committed;
    rewind = null;
    paused = false;
    task.open(Set.of(PARTITION));
  }

  /** Publishes the consumer's metrics for a connector until the result is closed. */
  AutoCloseable publishLag(String connector) {
    Metrics metrics =
        new Metrics(
            new MetricConfig(),
            List.of(new JmxReporter()),
            Time.SYSTEM,
            new KafkaMetricsContext("kafka.consumer"));
    Map<String, String> tags =
        Map.of(
            "client-id",
            "connector-consumer-" + connector + "-0",
            "topic",
            "log",
            "partition",
            "0");
    String group = "consumer-fetch-manager-metrics";
    metrics.addMetric(
        metrics.metricName("records-lag", group, tags), (Measurable) (config, now) -> lag);
    metrics.addMetric(
        metrics.metricName("records-lead", group, tags),
        (Measurable) (config, now) -> topic.size());
    return metrics;
  }

  /** Appends entries at the end of the topic. */
  void append(long first, long last) {
    for (long sequence = first; sequence <= last; sequence += pack) {
      long offset = topic.isEmpty() ? 0 : topic.lastKey() + 1;
      topic.put(offset, record(offset, sequence, Math.min(last, sequence + pack - 1)));
    }
  }

  private static SinkRecord record(long offset, long first, long last) {
    if (first == last) {
      return record(offset, Entry.of(first, new byte[8]));
    }
    List<Entry> entries = new ArrayList<>();
    for (long sequence = first; sequence <= last; sequence++) {
      entries.add(Entry.of(sequence, new byte[8]));
    }
    ConnectHeaders headers = new ConnectHeaders();
    headers.addString(EntryHeaders.FRAME, Long.toString(last));
    headers.addString(EntryHeaders.RSM, "a");
    byte[] value = new byte[Frame.of(entries).sizeBytes()];
    Frame.of(entries).bytes().get(value);
    return record(offset, value, headers);
  }

  /** Appends a record that no Picsou source wrote. */
  void appendStray() {
    long offset = topic.isEmpty() ? 0 : topic.lastKey() + 1;
    topic.put(offset, record(offset, new byte[] {1}, new ConnectHeaders()));
  }

  /** Appends the start of a snapshot. */
  void appendStart(long sequence) {
    long offset = topic.isEmpty() ? 0 : topic.lastKey() + 1;
    List<Header> start = List.of(new Header(Entry.START, null));
    topic.put(offset, record(offset, new Entry(sequence, null, new byte[8], start)));
  }

  /** Appends the start of a snapshot by which the source replaces the entries after a given one. */
  void appendStart(long sequence, long preceding) {
    appendStart(sequence);
    topic.lastEntry().getValue().headers().addString(EntryHeaders.GAP, Long.toString(preceding));
  }

  /** Leaves an offset without a record, as the end of a transaction does. */
  void appendMarker(long sequence) {
    long offset = topic.lastKey() + 2;
    topic.put(offset, record(offset, Entry.of(sequence, new byte[8])));
  }

  /** One round of the worker: poll, put, as WorkerSinkTask does. */
  void round() {
    if (rewind != null) {
      position = rewind;
      rewind = null;
    }
    List<SinkRecord> records = new ArrayList<>();
    if (!paused && !silent) {
      if (!topic.isEmpty() && (position < topic.firstKey() || position > topic.lastKey() + 1)) {
        position = resetsToLatest ? topic.lastKey() + 1 : topic.firstKey();
      }
      topic.tailMap(position).values().stream().limit(batch).forEach(records::add);
      lag = topic.tailMap(position).size() - records.size();
    }
    task.put(records.stream().filter(drops.negate()).toList());
    if (!records.isEmpty()) {
      position = records.get(records.size() - 1).kafkaOffset() + 1;
    }
  }

  /** Several rounds. */
  void rounds(int count) {
    for (int i = 0; i < count; i++) {
      round();
    }
  }

  /** Commits, and returns the offsets that the task gave. */
  Map<TopicPartition, OffsetAndMetadata> commit() {
    Map<TopicPartition, OffsetAndMetadata> offsets =
        task.preCommit(new HashMap<>(Map.of(PARTITION, new OffsetAndMetadata(position))));
    if (offsets.containsKey(PARTITION)) {
      committed = offsets.get(PARTITION).offset();
    }
    return offsets;
  }

  public static SinkRecord record(long offset, Entry entry) {
    ConnectHeaders headers = new ConnectHeaders();
    headers.addString(EntryHeaders.SEQUENCE, Long.toString(entry.sequence()));
    headers.addString(EntryHeaders.RSM, "a");
    for (Header own : entry.headers()) {
      headers.addString(EntryHeaders.OWN + own.name(), EntryHeaders.toText(own.value()));
    }
    return record(offset, entry.payload(), headers);
  }

  public static SinkRecord record(long offset, Object value, ConnectHeaders headers) {
    return new SinkRecord(
        "log",
        0,
        Schema.OPTIONAL_BYTES_SCHEMA,
        null,
        null,
        value,
        offset,
        null,
        TimestampType.NO_TIMESTAMP_TYPE,
        headers);
  }

  @Override
  public Map<String, String> configs() {
    return Map.of();
  }

  @Override
  public void offset(Map<TopicPartition, Long> offsets) {
    offsets.forEach(this::offset);
  }

  @Override
  public void offset(TopicPartition partition, long offset) {
    seeks.add(offset);
    rewind = offset;
  }

  @Override
  public void timeout(long timeoutMs) {
    timeout = timeoutMs;
  }

  @Override
  public Set<TopicPartition> assignment() {
    return Set.of(PARTITION);
  }

  @Override
  public void pause(TopicPartition... partitions) {
    pausedPartitions.addAll(Arrays.asList(partitions));
    paused |= Arrays.asList(partitions).contains(PARTITION);
  }

  @Override
  public void resume(TopicPartition... partitions) {
    pausedPartitions.removeAll(Arrays.asList(partitions));
    paused &= !Arrays.asList(partitions).contains(PARTITION);
  }

  @Override
  public ErrantRecordReporter errantRecordReporter() {
    return (record, error) -> {
      reported.add(record.kafkaOffset());
      return CompletableFuture.completedFuture(null);
    };
  }

  @Override
  public void requestCommit() {
    commitRequested = true;
  }
}
