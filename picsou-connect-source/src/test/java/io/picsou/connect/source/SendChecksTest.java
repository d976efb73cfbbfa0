package io.picsou.connect.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.connect.source.checks.SendChecks;
import io.picsou.connect.source.records.OffsetFormat;
import io.picsou.connect.source.records.RecordEncoder;
import io.picsou.core.entry.Entry;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.connect.converters.ByteArrayConverter;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.runtime.FakeWorkerSourceTask;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.storage.Converter;
import org.apache.kafka.connect.storage.StringConverter;
import org.apache.kafka.connect.transforms.InsertHeader;
import org.apache.kafka.connect.transforms.RegexRouter;
import org.apache.kafka.connect.transforms.TimestampRouter;
import org.apache.kafka.connect.transforms.Transformation;
import org.apache.kafka.connect.transforms.predicates.HasHeaderKey;
import org.apache.kafka.connect.transforms.predicates.RecordIsTombstone;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class SendChecksTest {
  private static final String MAX_REQUEST_SIZE = "producer.override.max.request.size";
  private static final String INSPECTION = "picsou.worker.inspection";
  private static final Map<String, String> NO_INSPECTION = Map.of(INSPECTION, "false");
  private static final byte[] KEY = {1};
  private static final byte[] PAYLOAD = {1, 2, 3};
  private static final Converter BYTES = new ByteArrayConverter();
  private static final Converter TEXT = new StringConverter();

  static Stream<Converter> goodConverters() {
    return Stream.of(BYTES, new ComparingConverter());
  }

  static Stream<Converter> badConverters() {
    return Stream.of(TEXT, json(true), json(false), new SchemaConverter());
  }

  /** Transformations and predicates, which may read or copy a record before the converters do. */
  static Stream<UnaryOperator<SourceRecord>> transformations() {
    return Stream.of(
        UnaryOperator.identity(),
        SendChecksTest::lookAtEverything,
        SendChecksTest::copy,
        record -> copy(lookAtEverything(copy(record))),
        transformation(new RegexRouter<>(), Map.of("regex", "log", "replacement", "log2")),
        transformation(new InsertHeader<>(), Map.of("header", "h", "value.literal", "1")),
        record -> {
          new HasHeaderKey<SourceRecord>().test(record);
          new RecordIsTombstone<SourceRecord>().test(record);
          return record;
        });
  }

  @ParameterizedTest
  @MethodSource("goodConverters")
  void acceptsEveryConverterThatKeepsBytes(Converter converter) {
    transformations()
        .forEach(transformation -> {
          SendChecks checks = checks(Map.of());
          for (long sequence = 1; sequence <= 3; sequence++) {
            SourceRecord record = record(checks, sequence, KEY, PAYLOAD);
            send(transformation.apply(record), converter, converter);
          }
        });
  }

  @ParameterizedTest
  @MethodSource("badConverters")
  void refusesEveryConverterThatChangesBytes(Converter converter) {
    SourceRecord record = record(checks(Map.of()), 7, KEY, PAYLOAD);
    SourceRecord other = record(checks(Map.of()), 7, KEY, PAYLOAD);

    assertThatThrownBy(() -> send(record, BYTES, converter))
        .hasMessageContainingAll("Entry 7", "value.converter", "ByteArrayConverter");
    assertThatThrownBy(() -> send(other, converter, BYTES))
        .hasMessageContainingAll("Entry 7", "key.converter", "ByteArrayConverter");
  }

  @ParameterizedTest
  @MethodSource("transformations")
  void refusesAConverterThatDestroysValues(UnaryOperator<SourceRecord> transformation) {
    SourceRecord record = transformation.apply(record(checks(Map.of()), 7, null, PAYLOAD));

    assertThatThrownBy(() -> send(record, BYTES, TEXT))
        .isInstanceOf(ConnectException.class)
        .hasMessageContainingAll("Entry 7", "value.converter", "ByteArrayConverter");
  }

  @ParameterizedTest
  @MethodSource("transformations")
  void refusesAConverterThatDestroysKeys(UnaryOperator<SourceRecord> transformation) {
    SourceRecord record = transformation.apply(record(checks(Map.of()), 7, KEY, PAYLOAD));

    assertThatThrownBy(() -> send(record, TEXT, BYTES))
        .isInstanceOf(ConnectException.class)
        .hasMessageContainingAll("Entry 7", "key.converter", "ByteArrayConverter");
  }

  @Test
  void findsTheFirstKeyHoweverLateItComes() {
    SendChecks checks = checks(Map.of());
    send(record(checks, 1, null, PAYLOAD), TEXT, BYTES);
    send(record(checks, 2, null, null), TEXT, BYTES);

    assertThatThrownBy(() -> send(record(checks, 3, KEY, PAYLOAD), TEXT, BYTES))
        .hasMessageContaining("Entry 3");
  }

  @Test
  void transformationsSeeAnOrdinaryRecord() {
    SourceRecord record = record(checks(Map.of()), 1, KEY, PAYLOAD);

    assertThat(record).isNotExactlyInstanceOf(SourceRecord.class);
    assertThat(record.keySchema()).isSameAs(Schema.OPTIONAL_BYTES_SCHEMA);
    assertThat(record.valueSchema()).isSameAs(Schema.OPTIONAL_BYTES_SCHEMA);
    assertThat(record.timestamp()).isNull();
  }

  @Test
  void timestampsMayBeReadAtAnyTime() {
    SourceRecord record = record(checks(Map.of()), 1, KEY, PAYLOAD);
    SourceRecord stamped =
        record.newRecord(
            "log", 0, record.keySchema(), KEY, record.valueSchema(), PAYLOAD, 1_000_000L);

    SourceRecord routed =
        transformation(new TimestampRouter<>(), Map.of("topic.format", "${topic}-x"))
            .apply(stamped);

    assertThat(send(routed, BYTES, BYTES)).isEqualTo(PAYLOAD);
  }

  @Test
  void textThatATransformationMadeMayBeConvertedAsText() {
    SourceRecord record = record(checks(Map.of()), 1, null, PAYLOAD);
    SourceRecord text =
        record.newRecord("log", 0, null, null, Schema.STRING_SCHEMA, "text", record.timestamp());

    assertThat(send(text, TEXT, TEXT)).asString().isEqualTo("text");
  }

  @Test
  void probesACustomConverter() {
    SendChecks good = checks(Map.of("value.converter", ComparingConverter.class.getName()));
    assertThat(record(good, 1, null, PAYLOAD)).isExactlyInstanceOf(SourceRecord.class);

    Map<String, String> bad = Map.of("value.converter", SchemaConverter.class.getName());
    assertThatThrownBy(() -> checks(bad)).hasMessageContaining("value.converter");
  }

  @Test
  void onlyFirstRecordsAreChecked() {
    SendChecks checks = checks(Map.of());
    send(record(checks, 1, KEY, PAYLOAD), BYTES, BYTES);

    assertThat(record(checks, 2, KEY, PAYLOAD)).isExactlyInstanceOf(SourceRecord.class);
  }

  @Test
  void aConnectorThatNamesItsConvertersGetsOrdinaryRecordsOfAnySize() {
    SendChecks checks =
        checks(Map.of("key.converter", "ByteArray", "value.converter", "ByteArray"));
    SourceRecord large = unchecked(1, KEY, new byte[2 << 20]);

    assertThat(checks.beforeSending(List.of(large))).singleElement().isSameAs(large);
  }

  @Test
  void withoutInspectionRecordsAreOrdinaryAndGoodConvertersPass() {
    SendChecks checks = checks(NO_INSPECTION);
    SourceRecord record = unchecked(1, KEY, PAYLOAD);

    assertThat(checks.beforeSending(List.of(record))).singleElement().isSameAs(record);
    store(checks, record, BYTES, BYTES);
    store(checks, record(checks, 2, null, PAYLOAD), json(true), BYTES);
    checks.acknowledged(record, null);
    checks.throwFailure();
  }

  @ParameterizedTest
  @MethodSource("badConverters")
  void withoutInspectionTheFirstDamagedRecordFailsTheNextPoll(Converter converter) {
    SendChecks values = checks(NO_INSPECTION);
    store(values, record(values, 7, KEY, PAYLOAD), BYTES, converter);
    store(values, record(values, 8, KEY, PAYLOAD), BYTES, converter);
    SendChecks keys = checks(NO_INSPECTION);
    store(keys, record(keys, 7, KEY, PAYLOAD), converter, BYTES);

    assertThatThrownBy(values::throwFailure)
        .hasMessageContainingAll("Entry 7 is damaged", "value.converter", "rewrite the topic");
    assertThatThrownBy(keys::throwFailure).hasMessageContainingAll("Entry 7", "key.converter");
  }

  @ParameterizedTest
  @ValueSource(strings = {"true", "false"})
  void sendsTheEntriesBeforeOneThatIsTooLargeAndThenNamesIt(String inspection) {
    SendChecks checks = checks(Map.of(MAX_REQUEST_SIZE, "1000", INSPECTION, inspection));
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
    SendChecks checks =
        checks(Map.of(MAX_REQUEST_SIZE, "1000", INSPECTION, "false", "transforms", "compress"));
    SourceRecord record = record(checks, 1, null, new byte[2000]);

    checks.acknowledged(record, new RecordMetadata(new TopicPartition("log", 0), 0, 0, 0, -1, 20));
    checks.throwFailure();
    assertThat(record.value()).isEqualTo(new byte[2000]);
  }

  @Test
  void sendsALargeEntryWhoseLimitIsUnknown() {
    byte[] payload = new byte[2 << 20];

    assertThat(send(record(checks(Map.of()), 1, null, payload), BYTES, BYTES)).isSameAs(payload);
  }

  private static byte[] send(SourceRecord record, Converter key, Converter value) {
    return new FakeWorkerSourceTask(key, value).convert(record).value();
  }

  /** Sends a record, and acknowledges it with the sizes that the converters have produced. */
  private static void store(
      SendChecks checks, SourceRecord record, Converter key, Converter value) {
    ProducerRecord<byte[], byte[]> sent = new FakeWorkerSourceTask(key, value).convert(record);
    int keyBytes = sent.key() == null ? -1 : sent.key().length;
    TopicPartition partition = new TopicPartition("log", 0);
    checks.acknowledged(
        record, new RecordMetadata(partition, 0, 0, 0, keyBytes, sent.value().length));
  }

  private static AbstractConfig config(Map<String, String> extra) {
    Map<String, String> settings = new HashMap<>(extra);
    settings.putAll(Map.of("topic", "log", "rsm.id", "a", "file.path", "unused"));
    return FileSourceConnector.SETTINGS.parse(settings);
  }

  private static SendChecks checks(Map<String, String> extra) {
    return new SendChecks(config(extra));
  }

  private static SourceRecord unchecked(long sequence, byte[] key, byte[] payload) {
    return new RecordEncoder(config(Map.of()), "a", 0, RecordEncoder.PACKED_BYTES)
        .encode(new Entry(sequence, key, payload, List.of()), OffsetFormat.offset(sequence));
  }

  private static SourceRecord record(SendChecks checks, long sequence, byte[] key, byte[] payload) {
    return checks.beforeSending(List.of(unchecked(sequence, key, payload))).get(0);
  }

  private static Converter json(boolean schemas) {
    JsonConverter converter = new JsonConverter();
    converter.configure(Map.of("schemas.enable", schemas), false);
    return converter;
  }

  private static UnaryOperator<SourceRecord> transformation(
      Transformation<SourceRecord> transformation, Map<String, String> settings) {
    transformation.configure(settings);
    return transformation::apply;
  }

  private static SourceRecord copy(SourceRecord record) {
    return record.newRecord(
        record.topic(),
        record.kafkaPartition(),
        record.keySchema(),
        record.key(),
        record.valueSchema(),
        record.value(),
        record.timestamp());
  }

  /** Reads the record twice, in the same order as the worker. */
  private static SourceRecord lookAtEverything(SourceRecord record) {
    for (int i = 0; i < 2; i++) {
      assertThat(record.keySchema()).isNotNull();
      record.key();
      assertThat(record.valueSchema()).isNotNull();
      record.value();
      record.topic();
      record.kafkaPartition();
      record.timestamp();
      assertThat(record.toString()).contains("log");
    }
    return record;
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

  /** A custom converter that compares the schema instead of reading its type. */
  public static final class ComparingConverter extends ByteArrayConverter {
    @Override
    public byte[] fromConnectData(String topic, Schema schema, Object value) {
      if (!schema.equals(Schema.OPTIONAL_BYTES_SCHEMA)) {
        throw new IllegalArgumentException("not bytes");
      }
      return (byte[]) value;
    }
  }

  @Test
  void aStoredConnectorThatToleratesErrorsFailsAtTheFirstSkippedRecord() {
    SendChecks checks = checks(Map.of("errors.tolerance", "all "));
    checks.acknowledged(record(checks, 7, KEY, PAYLOAD), null);

    assertThatThrownBy(checks::throwFailure).hasMessageContainingAll("Entry 7", "errors.tolerance");
  }
}
