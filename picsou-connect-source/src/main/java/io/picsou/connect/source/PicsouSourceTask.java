package io.picsou.connect.source;

import io.picsou.common.connect.CopyConnector;
import io.picsou.common.connect.LinkTask;
import io.picsou.common.connect.ReplicaTasks;
import io.picsou.common.connect.TaskErrors;
import io.picsou.common.metrics.MetricRegistration;
import io.picsou.common.metrics.PositionMetrics;
import io.picsou.common.metrics.WorkerMetrics;
import io.picsou.connect.source.records.OffsetChecksum;
import io.picsou.connect.source.records.OffsetFormat;
import io.picsou.connect.source.records.OffsetLink;
import io.picsou.connect.source.records.OffsetTail;
import io.picsou.core.entry.Frame;
import io.picsou.core.vouch.LogFingerprint;
import io.picsou.core.vouch.LogTail;
import io.picsou.core.vouch.RunningChecksum;
import io.picsou.core.vouch.SenderOrigins;
import io.picsou.transport.endpoint.LinkConfig;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One receiver of a link. It acknowledges an entry once its record is in the topic. With
 * exactly-once support, that is after the transaction has committed.
 *
 * <p>After a crash, the task resumes after the stored offset. Without exactly-once support, that
 * offset may be older than the last acknowledgment. The entries in between then arrive again, from
 * other receivers or from the senders, and appear twice in the topic. None is lost or reordered.
 */
public final class PicsouSourceTask extends ReplicaSourceTask implements LinkTask {
  /** The approximate maximum number of entries that were polled but are not in the topic yet. */
  static final long MAX_OUTSTANDING = 1 << 20;

  /**
   * How long to retry if the address is in use, for example by the previous instance of this task.
   */
  static final Duration BIND_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration BIND_BACKOFF = Duration.ofMillis(500);
  private static final Duration CAPACITY_BACKOFF = Duration.ofMillis(50);
  private static final Logger LOG = LoggerFactory.getLogger(PicsouSourceTask.class);

  private final Receiver.Opener opener;
  private final LongSupplier nanoTime;
  private final long maxOutstanding;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private LongFunction<String> copyFingerprint = last -> LogFingerprint.UNKNOWN.toString();
  private OffsetTail offsetTail;
  private OffsetChecksum storedChecksum;
  private boolean hasCopy;
  private LongFunction<String> copyTail = last -> offsetTail.get().toString();
  private LongFunction<RunningChecksum> copyChecksum = RunningChecksum::after;
  private LinkConfig link;
  private long startedNanos;
  private long delivered;
  private volatile DurablePrefix durable;
  private volatile MetricRegistration linkMetrics = MetricRegistration.NONE;
  private volatile Receiver receiver;
  private volatile boolean hasFailedSink;

  /** Called by the worker. */
  public PicsouSourceTask() {
    this(Receiver::open, System::nanoTime, MAX_OUTSTANDING);
  }

  PicsouSourceTask(Receiver.Opener opener, LongSupplier nanoTime, long maxOutstanding) {
    this.opener = opener;
    this.nanoTime = nanoTime;
    this.maxOutstanding = maxOutstanding;
  }

  @Override
  void startReplica(Map<String, String> props) {
    int task = ReplicaTasks.replica(props);
    AbstractConfig config =
        PicsouSourceConnector.SETTINGS.parse(ReplicaTasks.asReplica(props, task));
    link = PicsouSourceConnector.link(config);
    String rsm = link.link().sending().id();
    Map<String, Object> stored = PicsouSourceConnector.OFFSETS.stored(context, rsm, task);
    Map<String, Object> offset = OffsetLink.of(config).resumeFrom(stored);
    delivered = OffsetFormat.sequence(offset);
    offsetTail = new OffsetTail(offset);
    storedChecksum =
        OffsetChecksum.of(offset)
            .orElseGet(() -> new OffsetChecksum(copyChecksum.apply(delivered), SenderOrigins.NONE));
    durable = new DurablePrefix(delivered);
    startedNanos = nanoTime.getAsLong();
    startWriting(config, props, rsm, task);
    // Otherwise a poll would wait for entries that the senders withhold until it is acknowledged.
    maxBytes = (int) Math.min(maxBytes, link.options().link().sendWindowBytes() / 4);
  }

  @Override
  List<SourceRecord> nextRecords(Duration timeout) throws InterruptedException {
    if (stopped.getCount() == 0 || !hasCapacity()) {
      return List.of();
    }
    Receiver current = openReceiver();
    requireLogOfCopy(current);
    try {
      return pollBatch(current, timeout);
    } catch (IllegalStateException e) {
      if (stopped.getCount() == 0) {
        return List.of();
      }
      Throwable cause = current.failure() == null ? e : current.failure();
      throw TaskErrors.endpoint(
          "receiving", "picsou.receive.window.bytes", link.link().id(), cause);
    }
  }

  private void requireLogOfCopy(Receiver current) {
    String difference = current.copyDifference();
    if (difference != null) {
      throw new ConnectException(
          ("The file of receiver %s of link %s differs from the log that now arrives %s. Either the"
                  + " file is damaged, or it is a copy of another log. Nothing was overwritten. See"
                  + " docs/troubleshooting.md#another-log")
              .formatted(link.replica(), link.link().id(), difference));
    }
  }

  @Override
  public void continueCopy(CopyConnector copy, Map<String, String> settings) {
    hasCopy = true;
    copyFingerprint = last -> copy.fingerprint(settings, last);
    copyTail = last -> copy.tail(settings, last);
    copyChecksum = last -> RunningChecksum.parse(copy.checksum(settings, last));
  }

  /**
   * Reports an outage until the first sender connects, and while the link holds entries back. A
   * sender that has disconnected is no outage, because senders may exit when they are done.
   */
  @Override
  public String outage() {
    Receiver current = receiver;
    if (current == null) {
      return null;
    }
    String reason = current.waitReason();
    return reason != null || current.hasMetSender()
        ? reason
        : "no sender of link " + link.link().id() + " has connected yet";
  }

  @Override
  public void onSinkFailure() {
    hasFailedSink = true;
    Receiver current = receiver;
    if (current != null) {
      current.withdrawCopy();
    }
  }

  @Override
  public String unconfirmedEnd() {
    Receiver current = receiver;
    return current == null ? "the receiver is not listening" : current.unconfirmedEnd();
  }

  @Override
  public boolean isProgressing() {
    Receiver current = receiver;
    return current != null && current.isProgressing();
  }

  @Override
  PositionMetrics.Role role() {
    return PositionMetrics.Role.RECEIVER;
  }

  @Override
  long position() {
    return durable.prefix();
  }

  /** A link delivers each entry once, and a second task could not listen on the same port. */
  @Override
  public boolean isRepeatable() {
    return false;
  }

  private boolean hasCapacity() throws InterruptedException {
    if (delivered - durable.prefix() < maxOutstanding) {
      return true;
    }
    stopped.await(CAPACITY_BACKOFF.toMillis(), TimeUnit.MILLISECONDS);
    return false;
  }

  private void logGap(long start) {
    String id = link.link().id();
    if (delivered == 0) {
      LOG.info("link {}: the log begins with the snapshot that starts at entry {}", id, start);
    } else {
      LOG.warn(
          "link {}: entries {} to {} are no longer in any log; resuming with the snapshot that starts"
              + " at entry {}",
          id,
          delivered + 1,
          start - 1,
          start);
    }
  }

  private List<SourceRecord> pollBatch(Receiver current, Duration timeout)
      throws InterruptedException {
    List<SourceRecord> batch = new ArrayList<>();
    long bytes = 0;
    for (Frame frame = current.poll(timeout); frame != null; frame = current.poll(Duration.ZERO)) {
      if (frame.first() > delivered + 1 && frame.isStart()) {
        logGap(frame.first());
      }
      encoder.identifyLog(current.fingerprint());
      boolean isLogFile = current.fingerprint().length() > 0;
      if (isLogFile) {
        encoder.continueChecksum(
            Objects.requireNonNullElse(encoder.checksum(), storedChecksum.checksum()));
        encoder.storeOrigins(current.senderOrigins());
      }
      if (isLogFile && isInWorker()) { // picsou run reads the tail from the copy itself.
        offsetTail.begin(frame);
      }
      batch.addAll(
          encoder.encode(frame, delivered, (last, size) -> registerInFlight(last, isLogFile)));
      delivered = frame.last();
      bytes += frame.sizeBytes();
      if (bytes >= maxBytes || batch.size() >= maxRecords) {
        break;
      }
    }
    return batch;
  }

  /** Registers a record that is handed to the worker, and returns its source offset. */
  private Map<String, ?> registerInFlight(long last, boolean isLogFile) {
    durable.expect(last);
    if (!isLogFile && hasCopy) {
      // Without this empty checksum, every start would read the whole copy to compute one.
      return Map.of(
          OffsetFormat.SEQUENCE,
          last,
          OffsetChecksum.FIELD,
          RunningChecksum.after(last).toString());
    }
    return isLogFile && isInWorker() ? offsetTail.offsetAfter(last) : OffsetFormat.offset(last);
  }

  /**
   * Opens the receiver in {@link #poll}, because only there does the worker retry after a failure.
   */
  private Receiver openReceiver() throws InterruptedException {
    if (receiver == null) {
      try {
        LogFingerprint copy = LogFingerprint.parse(copyFingerprint.apply(delivered));
        Receiver opened =
            opener.open(link, storedChecksum, copy, LogTail.parse(copyTail.apply(delivered)));
        linkMetrics = WorkerMetrics.register(SourceTaskContext.class, context, opened.metrics());
        receiver = opened;
        if (hasFailedSink) {
          opened.withdrawCopy();
        }
        if (stopped.getCount() == 0) {
          opened.close();
        }
        LOG.info("link {}: receiving entries after sequence {}", link.link().id(), delivered);
      } catch (UncheckedIOException e) {
        throw bindFailure(e);
      }
    }
    return receiver;
  }

  private ConnectException bindFailure(UncheckedIOException e) throws InterruptedException {
    String message =
        ("Replica %s cannot listen: %s. Free the address, or change it in"
                + " picsou.receiving.replicas or picsou.listen.")
            .formatted(link.replica(), e.getMessage());
    if (nanoTime.getAsLong() - startedNanos > BIND_TIMEOUT.toNanos()) {
      return new ConnectException(message, e);
    }
    stopped.await(BIND_BACKOFF.toMillis(), TimeUnit.MILLISECONDS);
    return new RetriableException(message, e);
  }

  @Override
  public void commitRecord(SourceRecord record, RecordMetadata metadata) {
    super.commitRecord(record, metadata);
    if (isSkipped(metadata)) {
      return;
    }
    long before = durable.prefix();
    long prefix = durable.add(OffsetFormat.sequence(record.sourceOffset()));
    Receiver current = receiver;
    if (prefix > before && current != null) {
      current.durable(prefix);
    }
  }

  @Override
  public void stop() {
    stopped.countDown();
    super.stop();
    Receiver current = receiver;
    if (current != null) {
      linkMetrics.close();
      current.close();
      LOG.info("link {}: stopped receiving\n{}", link.link().id(), current.status());
    }
  }

  @Override
  boolean mayHaveHeartbeats() {
    return true;
  }
}
