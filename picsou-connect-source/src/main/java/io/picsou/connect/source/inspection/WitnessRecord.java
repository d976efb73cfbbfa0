package io.picsou.connect.source.inspection;

import io.picsou.common.connect.ConverterSettings;
import java.lang.StackWalker.Option;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * A record that reports to an {@link Observer} after the worker has converted it, just before it is
 * sent. The worker reads the schemas for the converters first and the timestamp afterwards, so
 * {@link #timestamp} triggers the report.
 *
 * <p>Only the worker gets the observer's substitutes. Transformations and predicates see an
 * ordinary record, so they cannot cause a false alarm.
 */
final class WitnessRecord extends SourceRecord {
  private static final StackWalker STACK = StackWalker.getInstance(Option.RETAIN_CLASS_REFERENCE);
  private static final String WORKER = "org.apache.kafka.connect.runtime.";
  private static final String WORKER_TASK = "WorkerSourceTask";

  /** Substitutes what a converter receives. A setting names the key or the value converter. */
  interface Observer {
    Schema schema(String setting, Schema schema, Object data);

    default Object data(String setting, Object data) {
      return data;
    }

    /** Throws if a converter has mishandled what it received since the last call. */
    void verify(String topic);
  }

  private final Observer observer;

  WitnessRecord(SourceRecord record, Observer observer) {
    super(
        record.sourcePartition(),
        record.sourceOffset(),
        record.topic(),
        record.kafkaPartition(),
        record.keySchema(),
        record.key(),
        record.valueSchema(),
        record.value(),
        record.timestamp(),
        record.headers());
    this.observer = observer;
  }

  @Override
  public Schema keySchema() {
    return isWorker(STACK.getCallerClass())
        ? observer.schema(ConverterSettings.KEY, super.keySchema(), super.key())
        : super.keySchema();
  }

  @Override
  public Object key() {
    return isWorker(STACK.getCallerClass())
        ? observer.data(ConverterSettings.KEY, super.key())
        : super.key();
  }

  @Override
  public Schema valueSchema() {
    return isWorker(STACK.getCallerClass())
        ? observer.schema(ConverterSettings.VALUE, super.valueSchema(), super.value())
        : super.valueSchema();
  }

  @Override
  public Object value() {
    return isWorker(STACK.getCallerClass())
        ? observer.data(ConverterSettings.VALUE, super.value())
        : super.value();
  }

  @Override
  public Long timestamp() {
    observer.verify(topic());
    return super.timestamp();
  }

  /** Keeps watching the copy that a transformation makes. */
  @Override
  public SourceRecord newRecord(
      String topic,
      Integer kafkaPartition,
      Schema keySchema,
      Object key,
      Schema valueSchema,
      Object value,
      Long timestamp,
      Iterable<Header> headers) {
    SourceRecord copy =
        super.newRecord(
            topic, kafkaPartition, keySchema, key, valueSchema, value, timestamp, headers);
    return new WitnessRecord(copy, observer);
  }

  private static boolean isWorker(Class<?> caller) {
    return caller.getName().startsWith(WORKER) && caller.getSimpleName().endsWith(WORKER_TASK);
  }
}
