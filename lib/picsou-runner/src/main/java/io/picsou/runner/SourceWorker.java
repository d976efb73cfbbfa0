package io.picsou.runner;

import io.picsou.common.connect.RecordSettings;
import io.picsou.common.connect.RsmReplicas;
import io.picsou.common.connect.SourceHealth;
import io.picsou.common.connect.TaskHost;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls one source task into its topics. As in a Connect worker, {@code commitRecord} and {@code
 * commit} come from another thread than {@code poll}.
 */
final class SourceWorker extends Worker implements Replay.Source {
  private static final String TOPIC = "topic";

  /**
   * How often a failed task checks whether its last records are committed, in case a wake-up is
   * missed.
   */
  private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final Logger log = LoggerFactory.getLogger(SourceWorker.class);

  private final SourceTask task;
  private final Map<String, String> taskSettings;
  private final boolean canPack;
  private final Map<String, Topic> topics;
  private final OffsetsFile offsets;
  private final InFlightRecords inFlight = new InFlightRecords();
  private final RetryBackoff retries;
  private final AtomicLong polled = new AtomicLong();
  private final AtomicLong committed = new AtomicLong();
  private volatile boolean started;
  private volatile boolean isStarting = true;
  private volatile Optional<String> fingerprint = Optional.empty();
  private volatile Optional<String> checksum = Optional.empty();
  private volatile boolean settled;
  private volatile boolean handingOver;

  /** How many records the task has returned, apart from the heartbeats at their end. */
  private volatile long required;

  /** Whether the log had more than the last poll returned. The next poll may take long. */
  private volatile boolean hasBacklog;

  private volatile String outage = "it has not answered yet";

  SourceWorker(
      Plugin<SourceTask> plugin,
      Map<String, Topic> topics,
      OffsetsFile offsets,
      BiConsumer<String, Throwable> onFailure) {
    super(plugin.name(), onFailure);
    this.task = plugin.task();
    this.taskSettings = new HashMap<>(TaskHost.embedded(plugin.taskSettings()));
    this.canPack = plugin.connector().config().names().contains(RecordSettings.PACKED);
    this.topics = topics;
    this.offsets = offsets;
    this.retries = new RetryBackoff(plugin.name());
  }

  /**
   * Lets the task pass whole frames to Picsou's sinks, unless its configuration says whether it
   * packs entries. Call this before the worker starts.
   *
   * @return whether this call has enabled packing
   */
  boolean packUnlessConfigured() {
    if (!canPack || taskSettings.containsKey(RecordSettings.PACKED)) {
      return false;
    }
    taskSettings.put(RecordSettings.PACKED, "true");
    taskSettings.put(TaskHost.PASSES_FRAMES, "true");
    return true;
  }

  @Override
  void work() throws InterruptedException {
    task.initialize(new Context());
    started = true;
    task.start(taskSettings);
    identifyLog();
    while (!stopping()) {
      List<SourceRecord> records = poll();
      if (records != null && !records.isEmpty()) {
        if (!handOver(records)) {
          return;
        }
      }
    }
  }

  private void identifyLog() throws InterruptedException {
    try {
      if (task instanceof SourceHealth health) {
        fingerprint = Optional.ofNullable(health.fingerprint());
        checksum = Optional.ofNullable(health.checksum());
      }
    } catch (RetriableException e) {
      log.debug("{} cannot identify its log", name(), e); // The first poll reports the cause.
    }
    isStarting = false;
  }

  @Override
  public boolean isStarting() {
    return isStarting && !failed();
  }

  @Override
  public Optional<String> fingerprint() {
    return fingerprint;
  }

  @Override
  public Optional<String> checksum() {
    return checksum;
  }

  /**
   * Stops a failed task, but only after the records that it had sent are delivered and their
   * offsets are saved, as in a Connect worker.
   */
  @Override
  void afterFailure() {
    while (!settled && !stopping()) {
      park(SETTLE_NANOS);
    }
    try {
      stopTask();
    } catch (RuntimeException e) {
      log.warn("{} failed to stop", name(), e);
    }
  }

  private List<SourceRecord> poll() throws InterruptedException {
    try {
      List<SourceRecord> records = task.poll();
      retries.succeeded();
      if (records == null || records.isEmpty()) {
        outage = task instanceof SourceHealth health ? health.outage() : null;
        hasBacklog = false;
      }
      return records;
    } catch (RetriableException e) {
      outage = RetryBackoff.describe(e);
      pause(retries.failed(e, System.nanoTime()));
      return null;
    }
  }

  /** Appends records to their topics. The source does not count as drained meanwhile. */
  private boolean handOver(List<SourceRecord> records) throws InterruptedException {
    boolean heartbeats = task instanceof SourceHealth health && health.polledOnlyHeartbeats();
    long count = topic(records.get(0).topic()).count(records);
    if (!heartbeats) {
      required = polled.get() + count;
    }
    handingOver = true;
    hasBacklog = task instanceof SourceHealth health && health.hasBacklog();
    outage = null;
    try {
      boolean appended = append(records, heartbeats);
      polled.addAndGet(appended ? count : 0);
      return appended;
    } finally {
      handingOver = false;
    }
  }

  private boolean append(List<SourceRecord> records, boolean heartbeats)
      throws InterruptedException {
    for (int from = 0; from < records.size(); ) {
      String topic = records.get(from).topic();
      int to = from + 1;
      while (to < records.size() && records.get(to).topic().equals(topic)) {
        to++;
      }
      if (!topic(topic).append(records.subList(from, to), heartbeats, inFlight)) {
        return false;
      }
      from = to;
    }
    return true;
  }

  private Topic topic(String name) {
    Topic topic = topics.get(name);
    if (topic == null || !topic.hasSubscriptions()) {
      throw new ConnectException(
          "a record is for topic '%s', which no sink connector of this process has in '%s'"
              .formatted(name, ConnectorFile.TOPICS));
    }
    return topic;
  }

  /** Returns the task's {@code topic} setting, or null if it has none. */
  String ownTopic() {
    return taskSettings.get(TOPIC);
  }

  /** Returns the source partition of the task's log, or null if it does not read a log. */
  Map<String, String> logPartition() {
    return LogOffsets.partition(task, taskSettings);
  }

  /** Returns the pattern of the log's rotated files, if it has any. */
  Optional<Path> rotatedPattern() {
    return Optional.ofNullable(RsmReplicas.resolve(taskSettings, 0).get("file.rotated.pattern"))
        .filter(pattern -> !pattern.isBlank())
        .map(pattern -> Path.of(pattern.trim()));
  }

  @Override
  public boolean isRepeatable() {
    return !(task instanceof SourceHealth health) || health.isRepeatable();
  }

  @Override
  public SourceTask startAt(ReplayIndex.Position position) {
    // A packed record could reach into those that the topic still holds.
    Map<String, String> settings = new HashMap<>(taskSettings);
    settings.replace(RecordSettings.PACKED, "false");
    settings.remove(TaskHost.PASSES_FRAMES);
    try {
      SourceTask second = task.getClass().getDeclaredConstructor().newInstance();
      second.initialize(new ReplayContext(position, settings));
      second.start(settings);
      return second;
    } catch (ReflectiveOperationException e) {
      throw new ConnectException("a second task of " + name() + " cannot be created", e);
    }
  }

  /** Removes and returns the records that the sinks have confirmed since the last call. */
  List<InFlightRecords.Released> release() {
    return inFlight.release();
  }

  /**
   * Reports to the task that records are durable in the sinks and in the offsets file. As in a
   * Connect worker, an exception from the task is only logged.
   */
  void committed(List<InFlightRecords.Released> released) throws InterruptedException {
    try {
      commitRecords(released);
    } catch (RuntimeException e) {
      log.error("{} failed to commit acknowledged records", name(), e);
    }
    released.forEach(run -> committed.addAndGet(run.topic().count(run.records())));
  }

  /**
   * Lets a failed task stop once it has no records in flight. Call this after {@link #committed}.
   */
  void settle() {
    if (failed() && inFlight.isEmpty()) {
      settled = true;
      wake();
    }
  }

  private void commitRecords(List<InFlightRecords.Released> released) throws InterruptedException {
    for (InFlightRecords.Released run : released) {
      long offset = run.first();
      for (SourceRecord record : run.records()) {
        offset = run.topic().offsetOf(record, offset);
        task.commitRecord(
            record, new RecordMetadata(run.topic().partition(), offset++, 0, -1L, -1, -1));
      }
    }
    task.commit();
  }

  /** How many records the task has handed over. */
  long polled() {
    return polled.get();
  }

  /** How many of those are committed. */
  long committedRecords() {
    return committed.get();
  }

  boolean hasBacklog() {
    return hasBacklog && !failed();
  }

  boolean drained() {
    return committed.get() >= required || (!handingOver && inFlight.isEmpty());
  }

  /**
   * Returns why the log does not respond, or null once it has responded, even with no new entry.
   */
  String outage() {
    return outage;
  }

  /** Stops the task unless it is already stopped. Call this after the last poll. */
  void stopTask() {
    if (started) {
      started = false;
      task.stop();
    }
  }

  private final class Context implements SourceTaskContext {
    @Override
    public Map<String, String> configs() {
      return taskSettings;
    }

    @Override
    public OffsetStorageReader offsetStorageReader() {
      return offsets.reader(name());
    }
  }
}
