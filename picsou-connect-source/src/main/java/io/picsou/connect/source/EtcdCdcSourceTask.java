package io.picsou.connect.source;

import com.google.protobuf.ByteString;
import io.picsou.connect.config.PluginVersion;
import io.picsou.connect.source.internal.capture.CaptureConfig;
import io.picsou.connect.source.internal.capture.CaptureOffset;
import io.picsou.connect.source.internal.capture.ChangeBuffer;
import io.picsou.connect.source.internal.capture.ChangeRecords;
import io.picsou.connect.source.internal.capture.PrefixReader;
import io.picsou.rsm.etcd.internal.capture.Position;
import io.picsou.transport.internal.metrics.MetricRegistration;
import io.picsou.transport.internal.metrics.TaskMetrics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;
import org.apache.kafka.connect.source.SourceTaskContext;

/** Returns the changes of all captured prefixes, each from its own stored offset. */
public final class EtcdCdcSourceTask extends SourceTask {
  private static final Duration POLL_WAIT = Duration.ofSeconds(1);

  /** The metrics of the slowest prefix. The component names are the published metric names. */
  private record Progress(long lastRevision, double secondsSinceSuccess) {}

  private final ChangeBuffer buffer = new ChangeBuffer();
  private final List<PrefixReader> readers = new CopyOnWriteArrayList<>();

  /** The tombstones of deletions that were the last records before a restart. */
  private final List<SourceRecord> dueTombstones = new ArrayList<>();

  private ChangeRecords records;
  private volatile MetricRegistration metrics = MetricRegistration.NONE;

  /** Thrown by the next poll, so that the changes before an invalid one are still written. */
  private DataException invalidChange;

  /** Called by the worker. */
  public EtcdCdcSourceTask() {}

  @Override
  public String version() {
    return PluginVersion.current();
  }

  @Override
  public void start(Map<String, String> props) {
    CaptureConfig config = CaptureConfig.of(props);
    records = new ChangeRecords(config, props.getOrDefault("name", ""));
    for (ByteString prefix : config.prefixes()) {
      PrefixReader reader = new PrefixReader(config, prefix, resume(prefix), buffer);
      readers.add(reader);
      reader.start();
    }
    metrics =
        TaskMetrics.register(
            "source", props, 0, SourceTaskContext.class, context, List.of(this::progress));
  }

  /** Returns the stored position of a prefix, or null if it has none. */
  private Position resume(ByteString prefix) {
    Map<String, Object> stored =
        context.offsetStorageReader().offset(CaptureOffset.partition(prefix));
    if (stored == null) {
      return null;
    }
    CaptureOffset offset = CaptureOffset.parse(stored);
    records.addDueTombstone(prefix, offset, dueTombstones);
    return offset.position();
  }

  private Progress progress() {
    return new Progress(
        readers.stream().mapToLong(PrefixReader::revision).min().orElse(0),
        readers.stream().mapToDouble(PrefixReader::secondsSinceResponse).max().orElse(0));
  }

  @Override
  public List<SourceRecord> poll() throws InterruptedException {
    if (invalidChange != null) {
      throw invalidChange;
    }
    List<SourceRecord> polled = new ArrayList<>(dueTombstones);
    dueTombstones.clear();
    if (polled.isEmpty()) {
      try {
        for (ChangeBuffer.Batch batch : buffer.take(POLL_WAIT)) {
          records.add(batch, System.currentTimeMillis(), polled);
        }
      } catch (DataException e) {
        invalidChange = e;
      }
    }
    return polled.isEmpty() ? null : polled;
  }

  @Override
  public void stop() {
    metrics.close();
    readers.forEach(PrefixReader::close);
  }
}
