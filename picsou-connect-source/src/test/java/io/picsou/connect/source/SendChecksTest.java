package io.picsou.connect.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.connect.source.monitor.SendChecks;
import io.picsou.connect.source.records.OffsetFormat;
import io.picsou.connect.source.records.RecordEncoder;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.connect.converters.ByteArrayConverter;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;

class SendChecksTest {
  private static final String MAX_REQUEST_SIZE = "producer.override.max.request.size";
  private static final byte[] KEY = {1};
  private static final byte[] PAYLOAD = {1, 2, 3};

  @Test
  void aKeyConverterThatChangesBytesFailsTheTaskBeforeTheFirstKey() {
    SendChecks checks = checks(Map.of("key.converter", "StringConverter"));

    assertThat(
            checks.beforeSending(List.of(unchecked(1, null, PAYLOAD), unchecked(2, KEY, PAYLOAD))))
        .hasSize(1);
    assertThatThrownBy(checks::throwFailure)
        .hasMessageContainingAll("Entry 2", "key.converter", "ByteArrayConverter");
  }

  @Test
  void aCustomConverterIsProbed() {
    SendChecks good = checks(Map.of("value.converter", PassingConverter.class.getName()));
    assertThat(good.beforeSending(List.of(unchecked(1, null, PAYLOAD)))).hasSize(1);

    Map<String, String> bad = Map.of("value.converter", SchemaConverter.class.getName());
    assertThatThrownBy(() -> checks(bad)).hasMessageContaining("value.converter");
  }

  @Test
  void aStoredConnectorWithoutAConverterSendsNothing() {
    SendChecks checks =
        checks(
            Map.of(
                "value.converter",
                "",
                "transforms",
                "route",
                "transforms.route.type",
                "com.example.Router"));

    assertThat(checks.beforeSending(List.of(unchecked(1, null, PAYLOAD)))).isEmpty();
    assertThatThrownBy(checks::throwFailure).hasMessageContainingAll("Entry 1", "value.converter");
  }

  @Test
  void sendsTheEntriesBeforeOneThatIsTooLargeAndThenNamesIt() {
    SendChecks checks = checks(Map.of(MAX_REQUEST_SIZE, "1000"));
    byte[] fits = new byte[900];
    List<SourceRecord> batch =
        List.of(
            unchecked(1, null, fits), unchecked(2, null, new byte[1000]), unchecked(3, null, fits));

    assertThat(checks.beforeSending(batch))
        .extracting(record -> OffsetFormat.sequence(record.sourceOffset()))
        .containsExactly(1L);
    assertThatThrownBy(checks::throwFailure)
        .isInstanceOf(ConnectException.class)
        .hasMessageContainingAll("Entry 2", MAX_REQUEST_SIZE + " is 1000", "max.message.bytes");
  }

  @Test
  void aTransformationMayChangeTheSizeOfARecord() {
    SendChecks checks = checks(Map.of(MAX_REQUEST_SIZE, "1000", "transforms", "compress"));
    SourceRecord record = record(checks, 1, null, new byte[2000]);

    checks.acknowledged(record, new RecordMetadata(new TopicPartition("log", 0), 0, 0, 0, -1, 20));
    checks.throwFailure();
    assertThat(record.value()).isEqualTo(new byte[2000]);
  }

  @Test
  void sendsALargeEntryWhoseLimitIsUnknown() {
    SourceRecord large = unchecked(1, KEY, new byte[2 << 20]);

    assertThat(checks(Map.of()).beforeSending(List.of(large))).singleElement().isSameAs(large);
  }

  @Test
  void aStoredConnectorThatToleratesErrorsFailsAtTheFirstSkippedRecord() {
    SendChecks checks = checks(Map.of("errors.tolerance", "all "));
    checks.acknowledged(record(checks, 7, KEY, PAYLOAD), null);

    assertThatThrownBy(checks::throwFailure).hasMessageContainingAll("Entry 7", "errors.tolerance");
  }

  private static AbstractConfig config(Map<String, String> extra) {
    Map<String, String> settings = new HashMap<>(extra);
    settings.putAll(Map.of("topic", "log", "rsm.id", "a", "file.path", "unused"));
    settings.putIfAbsent("key.converter", "ByteArray");
    settings.putIfAbsent("value.converter", "ByteArray");
    return FileSourceConnector.SETTINGS.parse(settings);
  }

  private static SendChecks checks(Map<String, String> extra) {
    return new SendChecks(config(extra));
  }

  private static SourceRecord unchecked(long sequence, byte[] key, byte[] payload) {
    return new RecordEncoder(config(Map.of()), "a", 0, RecordEncoder.PACKED_BYTES)
        .encode(
            Frame.of(List.of(new Entry(sequence, key, payload, List.of()))),
            sequence - 1,
            (last, bytes) -> OffsetFormat.offset(last))
        .get(0);
  }

  private static SourceRecord record(SendChecks checks, long sequence, byte[] key, byte[] payload) {
    return checks.beforeSending(List.of(unchecked(sequence, key, payload))).get(0);
  }

  /** Adds schema information to the bytes, as converters for a schema registry do. */
  public static final class SchemaConverter extends ByteArrayConverter {
    @Override
    public byte[] fromConnectData(String topic, Schema schema, Object value) {
      byte[] bytes = super.fromConnectData(topic, schema, value);
      byte[] all = Arrays.copyOf(bytes, bytes.length + 1);
      all[bytes.length] = (byte) (schema.isOptional() ? 1 : 0);
      return all;
    }
  }

  /** A custom converter that keeps bytes. */
  public static final class PassingConverter extends ByteArrayConverter {}
}
