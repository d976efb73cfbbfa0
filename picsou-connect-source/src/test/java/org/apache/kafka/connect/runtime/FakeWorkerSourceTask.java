package org.apache.kafka.connect.runtime;

import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.storage.Converter;
import org.apache.kafka.connect.storage.HeaderConverter;
import org.apache.kafka.connect.storage.SimpleHeaderConverter;

/** Reads a record in the order in which Connect's AbstractWorkerSourceTask converts it. */
public final class FakeWorkerSourceTask {
  private final HeaderConverter headerConverter = new SimpleHeaderConverter();
  private final Converter keyConverter;
  private final Converter valueConverter;

  public FakeWorkerSourceTask(Converter keyConverter, Converter valueConverter) {
    this.keyConverter = keyConverter;
    this.valueConverter = valueConverter;
  }

  /** Returns the record that the worker would send. */
  public ProducerRecord<byte[], byte[]> convert(SourceRecord record) {
    String topic = record.topic();
    RecordHeaders headers = new RecordHeaders();
    for (Header each : record.headers()) {
      headers.add(
          each.key(),
          headerConverter.fromConnectHeader(topic, each.key(), each.schema(), each.value()));
    }
    byte[] key = keyConverter.fromConnectData(topic, headers, record.keySchema(), record.key());
    byte[] value =
        valueConverter.fromConnectData(topic, headers, record.valueSchema(), record.value());
    return new ProducerRecord<>(
        topic, record.kafkaPartition(), record.timestamp(), key, value, headers);
  }
}
