package io.picsou.connect.source.internal.inspection;

import java.lang.StackWalker.Option;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * A record that reports to a {@link ConverterWitness} after the worker has converted it, just
 * before it is sent. The worker reads the schemas for the converters first and the timestamp
 * afterwards, so {@link #timestamp} triggers the report.
 *
 * <p>Only the worker gets a {@link WitnessSchema}. Transformations and predicates see an ordinary
 * record, so they cannot cause a false alarm.
 */
final class WitnessRecord extends SourceRecord {
  private static final StackWalker STACK = StackWalker.getInstance(Option.RETAIN_CLASS_REFERENCE);
  private static final String WORKER = "org.apache.kafka.connect.runtime.";
  private static final String WORKER_TASK = "WorkerSourceTask";

  private final long sequence;
  private final ConverterWitness converters;
  private WitnessSchema keyWitness;
  private WitnessSchema valueWitness;
  private boolean converted;

  WitnessRecord(SourceRecord record, long sequence, ConverterWitness converters) {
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
    this.sequence = sequence;
    this.converters = converters;
  }

  @Override
  public Schema keySchema() {
    Schema schema = super.keySchema();
    if (!isWorker(STACK.getCallerClass())) {
      return schema;
    }
    keyWitness =
        converters.watchesKeys() && isUntransformed(schema, key()) ? new WitnessSchema() : null;
    return keyWitness == null ? schema : keyWitness;
  }

  @Override
  public Schema valueSchema() {
    Schema schema = super.valueSchema();
    if (!isWorker(STACK.getCallerClass())) {
      return schema;
    }
    converted = true;
    valueWitness =
        converters.watchesValues() && isUntransformed(schema, value()) ? new WitnessSchema() : null;
    return valueWitness == null ? schema : valueWitness;
  }

  @Override
  public Long timestamp() {
    if (converted) {
      converted = false;
      converters.verify(sequence, topic(), keyWitness, valueWitness);
    }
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
    return new WitnessRecord(copy, sequence, converters);
  }

  /**
   * Returns true if the key or value is still bytes. A transformation may have turned it into text.
   */
  private static boolean isUntransformed(Schema schema, Object value) {
    return schema == Schema.OPTIONAL_BYTES_SCHEMA && value instanceof byte[];
  }

  static boolean isWorker(Class<?> caller) {
    return caller.getName().startsWith(WORKER) && caller.getSimpleName().endsWith(WORKER_TASK);
  }
}
