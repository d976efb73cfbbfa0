package io.picsou.it.golden;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * What a worker stores for one record of a source task: the record, and its source offset. A file
 * holds one line of JSON for each.
 *
 * @param key in hexadecimal; null unless the record's key is raw bytes
 * @param value the same for the record's value
 */
record StoredRecord(
    Map<String, Object> partition,
    Map<String, Object> offset,
    Map<String, String> headers,
    String key,
    String value) {
  /** Connect reads the integers of an offset as longs. */
  private static final ObjectMapper JSON =
      new ObjectMapper().enable(DeserializationFeature.USE_LONG_FOR_INTS);

  static StoredRecord of(SourceRecord record) {
    Map<String, String> headers = new LinkedHashMap<>();
    record.headers().forEach(header -> headers.put(header.key(), (String) header.value()));
    return new StoredRecord(
        new TreeMap<>(record.sourcePartition()),
        new TreeMap<>(record.sourceOffset()),
        headers,
        hex(record.key()),
        hex(record.value()));
  }

  static List<StoredRecord> read(Path file) throws IOException {
    List<StoredRecord> records = new ArrayList<>();
    for (String line : Files.readAllLines(file)) {
      records.add(JSON.readValue(line, StoredRecord.class));
    }
    return records;
  }

  static void write(Path file, List<StoredRecord> records) throws IOException {
    List<String> lines = new ArrayList<>();
    for (StoredRecord record : records) {
      lines.add(JSON.writeValueAsString(record));
    }
    Files.write(file, lines);
  }

  /** Returns the record as a sink task receives it. */
  SinkRecord consumed(long kafkaOffset) {
    ConnectHeaders all = new ConnectHeaders();
    headers.forEach(all::addString);
    TimestampType none = TimestampType.NO_TIMESTAMP_TYPE;
    return new SinkRecord(
        Tasks.TOPIC, 0, null, bytes(key), null, bytes(value), kafkaOffset, null, none, all);
  }

  private static String hex(Object data) {
    return data instanceof byte[] bytes ? HexFormat.of().formatHex(bytes) : null;
  }

  private static byte[] bytes(String hex) {
    return hex == null ? null : HexFormat.of().parseHex(hex);
  }
}
