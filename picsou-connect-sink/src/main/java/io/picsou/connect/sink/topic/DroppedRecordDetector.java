package io.picsou.connect.sink.topic;

import io.picsou.common.connect.ConverterSettings;
import io.picsou.common.connect.RecordSettings;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTaskContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that the worker drops the records of one partition before they reach the task. That
 * happens if a transform filters them, or if a converter or a transform fails and the connector has
 * {@code errors.tolerance=all}.
 *
 * <p>The position that a worker passes to {@code preCommit} is the offset after the last record
 * that it has consumed, dropped or not, or else the offset at which it began or to which it has
 * sought. Transaction markers and deleted offsets do not move it. So a position after the last
 * record that has arrived proves a drop.
 *
 * <p>A dropped record may be a stray one from another producer. As long as other records arrive,
 * the drop is therefore only reported, and {@link PartitionCursor} notices if the next entry shows
 * a gap. The task fails here if no record at all arrives, although it has sought backwards.
 *
 * <p>Only the worker's thread uses this class.
 */
public final class DroppedRecordDetector {
  /** How often an idle task asks for the position, and how long a drop must last to count. */
  public static final Duration INTERVAL = Duration.ofSeconds(2);

  /** So many offsets without a record for the task are not explained by stray records. */
  private static final long MAX_DROPPED_OFFSETS = 1_000;

  private static final long UNKNOWN = -1;
  private static final Logger LOG = LoggerFactory.getLogger(DroppedRecordDetector.class);

  private final SinkTaskContext worker;
  private final LongSupplier nanoTime;
  private final boolean tolerates;
  private final boolean transforms;

  /** The position that the worker reports if it has dropped nothing since the last record. */
  private long expected = UNKNOWN;

  /** A seek that the worker carries out before its next poll. */
  private long pendingSeek = UNKNOWN;

  private boolean hasRecords;
  private long askedNanos;

  /** When a drop was first seen after the last record, or null. */
  private Long droppedNanos;

  private String problem;
  private boolean fatal;

  public DroppedRecordDetector(
      SinkTaskContext worker, Map<String, String> settings, LongSupplier nanoTime) {
    this.worker = worker;
    this.nanoTime = nanoTime;
    this.tolerates = RecordSettings.toleratesErrors(settings);
    String chain = settings.get("transforms");
    this.transforms = chain != null && !chain.isBlank();
    this.askedNanos = nanoTime.getAsLong();
  }

  /** Returns whether the connector's settings let the worker drop records. */
  public boolean isActive() {
    return tolerates || transforms;
  }

  /** Returns the context that the task must use, so that its seeks are known here. */
  public SinkTaskContext context() {
    if (!isActive()) {
      return worker;
    }
    // A proxy also forwards methods that newer versions of Connect add to the interface.
    return (SinkTaskContext)
        Proxy.newProxyInstance(
            SinkTaskContext.class.getClassLoader(),
            new Class<?>[] {SinkTaskContext.class},
            (proxy, method, args) -> forward(method, args));
  }

  private Object forward(Method method, Object[] args) throws Throwable {
    if (method.getName().equals("offset") && args.length == 2) {
      pendingSeek = (Long) args[1];
    }
    try {
      return method.invoke(worker, args);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  /** Forgets the partition, because it was revoked. */
  public void reset() {
    expected = UNKNOWN;
    pendingSeek = UNKNOWN;
    hasRecords = false;
    clear();
  }

  private void clear() {
    droppedNanos = null;
    problem = null;
    fatal = false;
  }

  /**
   * Records a batch. Call it first in every {@code put}, which unlike {@code preCommit} can fail
   * the task.
   *
   * @throws ConnectException if the worker drops all records
   */
  public void onPut(Collection<SinkRecord> batch) {
    if (!isActive()) {
      return;
    }
    if (pendingSeek != UNKNOWN) {
      expected = pendingSeek;
      pendingSeek = UNKNOWN;
    }
    long now = nanoTime.getAsLong();
    if (!batch.isEmpty()) {
      batch.forEach(record -> expected = record.originalKafkaOffset() + 1);
      hasRecords = true;
      askedNanos = now;
      clear();
    } else if (fatal) {
      throw new ConnectException(problem);
    } else if (now - askedNanos >= INTERVAL.toNanos()) {
      askedNanos = now;
      worker.requestCommit();
    }
  }

  /**
   * Compares the position that the worker has passed to {@code preCommit} with the expected one.
   */
  public void onPreCommit(Map<TopicPartition, OffsetAndMetadata> positions) {
    if (isActive()) {
      positions.forEach((partition, position) -> compare(partition, position.offset()));
    }
  }

  private void compare(TopicPartition partition, long position) {
    if (expected == UNKNOWN) {
      expected = position;
    }
    if (position <= expected) {
      return;
    }
    long now = nanoTime.getAsLong();
    if (droppedNanos == null) {
      droppedNanos = now;
    }
    if (now - droppedNanos < INTERVAL.toNanos()) {
      return;
    }
    boolean isNew = problem == null;
    problem =
        "The worker has dropped the records of %s from offset %s to %s before they reached the task. %s"
            .formatted(partition, expected, position - 1, advice());
    // A transform may filter a stray record, but a suitable converter rejects none.
    boolean rejectsAll = expected == 0 && !transforms;
    fatal = !hasRecords && (rejectsAll || position - expected >= MAX_DROPPED_OFFSETS);
    if (isNew && !fatal) {
      LOG.warn("{} Ignore this if another producer has written those records.", problem);
    }
  }

  private String advice() {
    String ofTransforms = "The setting transforms must let every record of the log pass.";
    if (!tolerates) {
      return ofTransforms;
    }
    return ("With errors.tolerance=all, it skips every record that it cannot convert. Set"
                + " key.converter and value.converter to %s in this connector, and header.converter"
                + " to org.apache.kafka.connect.storage.StringConverter.")
            .formatted(ConverterSettings.BYTE_ARRAY)
        + (transforms ? " " + ofTransforms : "");
  }

  /** Describes the records that were dropped since the last one arrived, or returns null. */
  public String problem() {
    return problem;
  }
}
