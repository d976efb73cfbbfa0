package io.picsou.connect.source.capture;

import io.picsou.common.connect.ConverterSettings;
import io.picsou.etcd.replication.capture.Change;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.storage.Converter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Names the key of a record that is too large for Kafka, which the producer's own error does not.
 * It fails only if the producer would certainly reject the record. Otherwise it warns, because a
 * task cannot read the limits of the worker and the topic. Not thread-safe.
 */
final class RecordLimit {
  private static final Logger LOG = LoggerFactory.getLogger(RecordLimit.class);

  private static final String REQUEST_LIMIT = "producer.override.max.request.size";
  private static final String BUFFER_LIMIT = "producer.override.buffer.memory";
  private static final String TOPIC_LIMIT = "topic.creation.default.max.message.bytes";
  private static final long KAFKA_DEFAULT = 1 << 20;

  /** The least that the producer adds to a key and a value before it compares their size. */
  private static final int PRODUCER_OVERHEAD = 85;

  /** JSON needs this many bytes for a control character. */
  private static final long MAX_EXPANSION = 6;

  /** An upper bound for the envelope and its schema. */
  private static final int ENVELOPE_BYTES = 8 << 10;

  private final WorkerSettings worker;
  private final String setting;
  private final long certainLimit;
  private final long likelyLimit;
  private final Converter keys;
  private final Converter values;
  private long largest;

  RecordLimit(WorkerSettings worker) {
    this.worker = worker;
    this.setting = limit(BUFFER_LIMIT) < limit(REQUEST_LIMIT) ? BUFFER_LIMIT : REQUEST_LIMIT;
    this.certainLimit =
        worker.hasTransformations() || worker.skipsFailedRecords()
            ? Long.MAX_VALUE
            : limit(setting);
    this.likelyLimit = Math.min(KAFKA_DEFAULT, Math.min(limit(setting), limit(TOPIC_LIMIT)));
    this.keys = json(ConverterSettings.KEY);
    this.values = json(ConverterSettings.VALUE);
  }

  private long limit(String name) {
    String text = worker.text(name);
    return text.matches("[0-9]{1,18}") ? Long.parseLong(text) : Long.MAX_VALUE;
  }

  /** Returns null for other converters, which might contact a schema registry. */
  private Converter json(String name) {
    if (!worker.converter(name).equals(WorkerSettings.JSON)) {
      return null;
    }
    try {
      Converter json =
          Utils.newInstance("org.apache.kafka.connect.json.JsonConverter", Converter.class);
      json.configure(
          worker.config().originalsWithPrefix(name + "."), name.equals(ConverterSettings.KEY));
      return json;
    } catch (ClassNotFoundException e) {
      // The task runs outside a worker.
      return null;
    }
  }

  /**
   * Checks the record of a change.
   *
   * @throws DataException if the producer would reject it
   */
  void check(Change change, SourceRecord record) {
    if (MAX_EXPANSION * (change.bytes() + change.key().size()) + ENVELOPE_BYTES < likelyLimit) {
      return;
    }
    long bytes =
        PRODUCER_OVERHEAD
            + size(keys, record.keySchema(), record.key())
            + size(values, record.valueSchema(), record.value());
    if (bytes > certainLimit) {
      throw new DataException(
          describe(change, record, bytes, "but the producer accepts " + certainLimit + ". Raise"));
    }
    // An unknown converter may expand the data, as Base64 does.
    boolean suspect = bytes > (values == null ? likelyLimit / 2 : likelyLimit);
    if (suspect && (bytes > largest || worker.skipsFailedRecords())) {
      largest = bytes;
      LOG.warn(
          "{}, or add the key to {}.",
          describe(
              change, record, bytes, "which may cause a RecordTooLargeException. If so, raise"),
          CaptureConfig.EXCLUDE_KEYS);
    }
  }

  private String describe(Change change, SourceRecord record, long bytes, String problem) {
    return "The record of the etcd key %s has at least %s bytes, %s %s and max.message.bytes of topic %s"
        .formatted(KeyList.show(change.key()), bytes, problem, setting, record.topic());
  }

  /** Returns the exact size with a converter, and a lower bound without one. */
  private static long size(Converter converter, Schema schema, Object data) {
    if (converter != null) {
      return converter.fromConnectData("", schema, data).length;
    }
    if (data instanceof Struct struct) {
      return schema.fields().stream()
          .mapToLong(field -> size(null, field.schema(), struct.get(field)))
          .sum();
    }
    if (data instanceof String text) {
      return Utils.utf8Length(text);
    }
    return data instanceof byte[] bytes ? bytes.length : 0;
  }
}
