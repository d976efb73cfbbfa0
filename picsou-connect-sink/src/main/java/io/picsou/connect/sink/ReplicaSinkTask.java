package io.picsou.connect.sink;

import io.picsou.common.connect.MissingEntriesSetting;
import io.picsou.common.connect.PluginVersion;
import io.picsou.common.connect.RecordSettings;
import io.picsou.common.connect.TaskErrors;
import io.picsou.common.connect.TaskHost;
import io.picsou.common.metrics.MetricRegistration;
import io.picsou.common.metrics.PositionMetrics;
import io.picsou.connect.sink.topic.ConsumerLag;
import io.picsou.connect.sink.topic.DroppedRecordDetector;
import io.picsou.connect.sink.topic.KnownPosition;
import io.picsou.connect.sink.topic.PartitionConsumer;
import io.picsou.connect.sink.topic.RecordDecoder;
import io.picsou.connect.sink.topic.RecordFilter;
import io.picsou.connect.sink.topic.SinkTaskMetrics;
import io.picsou.connect.sink.topic.TopicLog;
import io.picsou.core.vouch.LogFingerprint;
import io.picsou.core.vouch.RunningChecksum;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads one replica's copy of a log from its partition. Subclasses pass the entries on. */
abstract class ReplicaSinkTask extends SinkTask {
  /**
   * How long other tasks of this connector may take to supply a missing entry. The partition of a
   * failed task moves on and fails the others, so this exceeds the 45 s in which a consumer group
   * replaces a lost member by default.
   */
  private static final Duration GROUP_TIMEOUT = Duration.ofSeconds(60);

  /** The poll timeout while a cursor searches, which takes a step with each batch. */
  static final Duration SEARCH_POLL_TIMEOUT = Duration.ofMillis(100);

  private static final Logger LOG = LoggerFactory.getLogger(ReplicaSinkTask.class);

  final LongSupplier nanoTime;
  final SinkTaskMetrics taskMetrics;
  RecordDecoder decoder;
  DroppedRecordDetector dropped;
  TopicLog log;

  /** This is null while no partition is assigned. */
  PartitionConsumer consumer;

  /** Further partitions of the log's topic, which Kafka cannot remove once they were added. */
  private final Set<TopicPartition> surplus = new HashSet<>();

  private Map<String, String> settings;

  private volatile MetricRegistration positionMetrics = MetricRegistration.NONE;
  private volatile MetricRegistration inspection = MetricRegistration.NONE;
  private RecordFilter filter;
  private boolean hasTransformations;
  private boolean paused;

  ReplicaSinkTask(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.taskMetrics = new SinkTaskMetrics(nanoTime);
  }

  /** Sets an empty {@link #log}, and forgets everything else about the partition. */
  abstract void reset();

  /** Handles the records of a batch that belong to the log. There may be none. */
  abstract void process(Collection<SinkRecord> records) throws InterruptedException;

  /**
   * Returns the last entry that is durable at the destination, or nothing if no offset may be
   * committed now.
   */
  abstract OptionalLong durable();

  /** Takes what {@code picsou run} knows about the position. */
  abstract void onKnownPosition(KnownPosition known);

  /** Closes the link or the target if it is open. Any thread may call this method. */
  abstract void closeDestination();

  abstract PositionMetrics.Role role();

  /** Returns the last entry that is durable, or NaN if it is unknown. Any thread may call it. */
  abstract double position();

  /** Returns the number of replicas that each have a destination of their own, or 0. */
  int replicas() {
    return 0;
  }

  /** Returns additional metrics of this kind of sink. Any thread may call the suppliers. */
  List<Supplier<? extends Record>> metrics() {
    return List.of();
  }

  /** Offers the destination of a replica for inspection, until the result is closed. */
  MetricRegistration offerInspection(Map<String, String> props, int replica) {
    return MetricRegistration.NONE;
  }

  /**
   * Prepares the reading of records. A subclass calls it when it starts.
   *
   * @param rsm the state machine ID that the records must have, or empty if any is accepted
   */
  final void startReading(Map<String, String> props, String rsm) {
    settings = props;
    hasTransformations = RecordSettings.hasTransformations(props);
    consumer = null;
    decoder = new RecordDecoder(rsm);
    dropped = new DroppedRecordDetector(context, props, nanoTime);
    context = dropped.context();
    filter = new RecordFilter(context, props);
    reset();
    taskMetrics.start(context, props, metrics());
    context.timeout(PerPartitionSinkTask.UNASSIGNED_POLL_MILLIS);
  }

  @Override
  public final String version() {
    return PluginVersion.current();
  }

  /**
   * Resumes the partition, because the worker keeps a pause across a rebalance. It also requests a
   * commit, because {@link #preCommit} reveals the position even on an idle topic.
   */
  @Override
  public final void open(Collection<TopicPartition> partitions) {
    partitions.stream()
        .sorted(Comparator.comparingInt(TopicPartition::partition))
        .forEach(this::assign);
    if (consumer != null) {
      setPaused(false);
    }
    context.requestCommit();
  }

  private void assign(TopicPartition partition) {
    if (consumer == null) {
      consumer =
          new PartitionConsumer(
              partition, context, filter, new ConsumerLag(settings, partition), nanoTime);
      if (!TaskHost.isEmbedded(settings)) {
        positionMetrics =
            PositionMetrics.register(
                role(),
                settings,
                decoder.rsm(),
                partition.topic(),
                partition.partition(),
                replicas(),
                this::position);
        inspection = offerInspection(settings, partition.partition());
      }
    } else if (!consumer.partition().topic().equals(partition.topic())) {
      throw severalLogs(partition);
    } else if (partition.partition() < consumer.partition().partition()) {
      // An incremental rebalance has assigned a surplus partition first.
      TopicPartition early = consumer.partition();
      if (consumer.highest() > 0) {
        throw severalLogs(partition);
      }
      close(List.of(early));
      assign(partition);
      assign(early);
      return;
    } else if (!consumer.partition().equals(partition)) {
      LOG.warn("{} is ignored, because the log is in {}", partition, consumer.partition());
      surplus.add(partition);
      return;
    }
    taskMetrics.open(partition);
  }

  private ConnectException severalLogs(TopicPartition other) {
    return new ConnectException(
        "Partitions %s and %s are both assigned, but a log is one partition of one topic."
                .formatted(consumer.partition(), other)
            + " Name one topic in the setting topics. If it has a partition for each replica, set"
            + " rsm.replicas to their number, or leave picsou.replica.id empty in a PicsouSink.");
  }

  /**
   * Drops the records of surplus partitions. An entry there shows that a source has more replicas
   * than this connector, so that the task may be reading another replica's copy.
   */
  private Collection<SinkRecord> withoutSurplus(Collection<SinkRecord> batch) {
    if (surplus.isEmpty()) {
      return batch;
    }
    List<SinkRecord> own = new ArrayList<>();
    for (SinkRecord record : batch) {
      TopicPartition origin =
          new TopicPartition(record.originalTopic(), record.originalKafkaPartition());
      if (!surplus.contains(origin)) {
        own.add(record);
      } else if (!RecordFilter.isStray(record)) {
        throw severalLogs(origin);
      }
    }
    return own;
  }

  @Override
  public final void put(Collection<SinkRecord> records) {
    if (consumer == null) {
      context.timeout(PerPartitionSinkTask.UNASSIGNED_POLL_MILLIS);
      return;
    }
    Collection<SinkRecord> batch = withoutSurplus(records);
    dropped.onPut(batch);
    try {
      process(consumer.beginPut(batch));
    } catch (InterruptedException e) {
      throw TaskErrors.interrupted(e);
    }
    consumer.endPut();
  }

  @Override
  public final Map<TopicPartition, OffsetAndMetadata> preCommit(
      Map<TopicPartition, OffsetAndMetadata> currentOffsets) {
    if (consumer == null) {
      return Map.of();
    }
    Map<TopicPartition, OffsetAndMetadata> positions = new HashMap<>(currentOffsets);
    positions.keySet().removeAll(surplus);
    dropped.onPreCommit(positions);
    for (OffsetAndMetadata position : positions.values()) {
      consumer.onPreCommit(position);
      KnownPosition.of(position).ifPresent(this::onKnownPosition);
    }
    OptionalLong durable = durable();
    return durable.isPresent()
        ? log.offsetsToCommit(consumer.partition(), durable.getAsLong())
        : Map.of();
  }

  /**
   * Returns whether to fail at a gap that the partition cannot fill. A pair's task never does,
   * because {@code picsou connect} reports its stall. The operators of other connectors watch for
   * failed tasks.
   *
   * @param hasPeers whether other replicas write to the same destination
   * @param waited for how long the destination has needed the same entry
   */
  final boolean givesUp(boolean hasPeers, Duration waited) {
    boolean isOnlyTask = settings.getOrDefault("tasks.max", "1").strip().equals("1");
    Duration peerTimeout = isOnlyTask ? GapPolicy.PEER_TIMEOUT : GROUP_TIMEOUT;
    return !MissingEntriesSetting.waits(settings, belongsToPair())
        && waited.compareTo(hasPeers ? peerTimeout : GapPolicy.SOURCE_TIMEOUT) >= 0;
  }

  /** Returns the fingerprint of the log that a record belongs to. */
  final LogFingerprint fingerprint(SinkRecord record) {
    return hasTransformations ? LogFingerprint.UNKNOWN : decoder.fingerprint(record);
  }

  /** Returns the checksum of the entries before a record, or null. */
  final RunningChecksum checksumBefore(SinkRecord record) {
    return hasTransformations ? null : decoder.checksumBefore(record);
  }

  /** Whether {@code picsou connect} manages the connector. */
  boolean belongsToPair() {
    return false;
  }

  final void setPaused(boolean pause) {
    if (pause && !paused) {
      context.pause(consumer.partition());
    } else if (!pause && paused) {
      context.resume(consumer.partition());
    }
    paused = pause;
  }

  /** The partition is revoked. If it is assigned again, reading starts at the committed offset. */
  @Override
  public final void close(Collection<TopicPartition> partitions) {
    if (surplus.removeAll(partitions)
        && consumer != null
        && !partitions.contains(consumer.partition())) {
      return;
    }
    taskMetrics.close();
    positionMetrics.close();
    inspection.close();
    closeDestination();
    dropped.reset();
    consumer = null;
    reset();
  }

  /** Any thread may call this method. */
  @Override
  public void stop() {
    taskMetrics.close();
    positionMetrics.close();
    inspection.close();
    closeDestination();
  }
}
