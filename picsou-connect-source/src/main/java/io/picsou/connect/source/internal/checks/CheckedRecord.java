package io.picsou.connect.source.internal.checks;

import java.lang.StackWalker.Option;
import java.util.Map;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * A record that is checked when the worker has converted it and is about to send it. The worker
 * reads the schemas and values for the converters, and the timestamp after them.
 *
 * <p>Only the worker itself is given a {@link WitnessSchema}. To transformations and predicates
 * this is a record like any other, so nothing that they do can fail a check.
 */
public final class CheckedRecord extends SourceRecord {
  private static final StackWalker STACK = StackWalker.getInstance(Option.RETAIN_CLASS_REFERENCE);
  private static final String WORKER = "org.apache.kafka.connect.runtime.";
  private static final String WORKER_TASK = "WorkerSourceTask";

  private final long sequence;
private final SendChecks checks;
  private WitnessSchema keyWitness;
  private WitnessSchema valueWitness;
  private boolean converted;

  public CheckedRecord(SourceRecord record, long sequence, SendChecks checks) {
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
    this.sequence = sequence; this.checks = checks;
  }

  @Override
  public Schema keySchema() {
    Schema schema = super.keySchema();
    if (!isWorker(STACK.getCallerClass())) {
      return schema;
    }
    keyWitness = checks.watchesKeys() && isOurs(schema, key()) ? new WitnessSchema() : null;
    return keyWitness == null ? schema : keyWitness;
  }

  @Override
  public Schema valueSchema() {
    Schema schema = super.valueSchema();
    if (!isWorker(STACK.getCallerClass())) {
      return schema;
    }
    converted = true;
    valueWitness = checks.watchesValues() && isOurs(schema, value()) ? new WitnessSchema() : null;
    return valueWitness == null ? schema : valueWitness;
  }

  @Override
  public Long timestamp() {
    if (converted) {
      converted = false;
      checks.beforeSending(this, keyWitness, valueWitness);
    }
    return super.timestamp();
  }

  /** A transformation's copy is checked, too. */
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
    return new CheckedRecord(copy, sequence, checks);
  }

  /** The sequence of the entry in this record. */
  public long sequence() {
    return sequence;
  }

  /** Whether bytes are still as the entry has them; a transformation may have made text of them. */
  private static boolean isOurs(Schema schema, Object value) {
    return schema == Schema.OPTIONAL_BYTES_SCHEMA && value instanceof byte[];
  }

  private static boolean isWorker(Class<?> caller) {
    return caller.getName().startsWith(WORKER) && caller.getSimpleName().endsWith(WORKER_TASK);
  }
}
