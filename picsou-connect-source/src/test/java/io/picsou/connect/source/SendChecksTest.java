package io.picsou.connect.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.connect.source.internal.checks.CheckedRecord;
import io.picsou.connect.source.internal.records.OffsetFormat;
import io.picsou.connect.source.internal.records.RecordEncoder;
import io.picsou.core.entry.Entry;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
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

class SendChecksTest {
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
        .forEach(
            transformation -> {
              RecordEncoder records = records(Map.of());
              for (long sequence = 1; sequence <= 3; sequence++) {
                SourceRecord record = record(records, sequence, KEY, PAYLOAD);
                send(transformation.apply(record), converter, converter);
              }
            });
  }

  @ParameterizedTest
  @MethodSource("badConverters")
  void refusesEveryConverterThatChangesBytes(Converter converter) {
    SourceRecord record = record(records(Map.of()), 7, KEY, PAYLOAD);
    SourceRecord other = record(records(Map.of()), 7, KEY, PAYLOAD);

    assertThatThrownBy(() -> send(record, BYTES, converter))
        .hasMessageContainingAll("Entry 7", "value.converter", "ByteArrayConverter");
    assertThatThrownBy(() -> send(other, converter, BYTES))
        .hasMessageContainingAll("Entry 7", "key.converter", "ByteArrayConverter");
  }

  @ParameterizedTest
  @MethodSource("transformations")
  void refusesAConverterThatDestroysValues(UnaryOperator<SourceRecord> transformation) {
    SourceRecord record = transformation.apply(record(records(Map.of()), 7, null, PAYLOAD));

    assertThatThrownBy(() -> send(record, BYTES, TEXT))
        .isInstanceOf(ConnectException.class)
        .hasMessageContainingAll("Entry 7", "value.converter", "ByteArrayConverter");
  }

  @ParameterizedTest
  @MethodSource("transformations")
  void refusesAConverterThatDestroysKeys(UnaryOperator<SourceRecord> transformation) {
    SourceRecord record = transformation.apply(record(records(Map.of()), 7, KEY, PAYLOAD));

    assertThatThrownBy(() -> send(record, TEXT, BYTES))
        .isInstanceOf(ConnectException.class)
        .hasMessageContainingAll("Entry 7", "key.converter", "ByteArrayConverter");
  }

  @Test
  void findsTheFirstKeyHoweverLateItComes() {
    RecordEncoder records = records(Map.of());
    send(record(records, 1, null, PAYLOAD), TEXT, BYTES);
    send(record(records, 2, null, null), TEXT, BYTES);

    assertThatThrownBy(() -> send(record(records, 3, KEY, PAYLOAD), TEXT, BYTES))
        .hasMessageContaining("Entry 3");
  }

  @Test
  void transformationsSeeAnOrdinaryRecord() {
    SourceRecord record = record(records(Map.of()), 1, KEY, PAYLOAD);

    assertThat(record).isInstanceOf(CheckedRecord.class);
    assertThat(record.keySchema()).isSameAs(Schema.OPTIONAL_BYTES_SCHEMA);
    assertThat(record.valueSchema()).isSameAs(Schema.OPTIONAL_BYTES_SCHEMA);
    assertThat(record.timestamp()).isNull();
  }

  @Test
  void timestampsMayBeReadAtAnyTime() {
    SourceRecord record = record(records(Map.of()), 1, KEY, PAYLOAD);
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
    SourceRecord record = record(records(Map.of()), 1, null, PAYLOAD);
    SourceRecord text =
        record.newRecord("log", 0, null, null, Schema.STRING_SCHEMA, "text", record.timestamp());

    assertThat(send(text, TEXT, TEXT)).asString().isEqualTo("text");
  }

  @Test
  void probesACustomConverter() {
    RecordEncoder good = records(Map.of("value.converter", ComparingConverter.class.getName()));
    assertThat(record(good, 1, null, PAYLOAD)).isNotInstanceOf(CheckedRecord.class);

    Map<String, String> bad = Map.of("value.converter", SchemaConverter.class.getName());
    assertThatThrownBy(() -> records(bad)).hasMessageContaining("value.converter");
  }

  @Test
  void onlyFirstRecordsAreChecked() {
    RecordEncoder records = records(Map.of());
    send(record(records, 1, KEY, PAYLOAD), BYTES, BYTES);

    assertThat(record(records, 2, KEY, PAYLOAD)).isNotInstanceOf(CheckedRecord.class);
  }

  @Test
  void namesAnEntryThatIsLargerThanTheProducerTakes() {
    RecordEncoder records = records(Map.of("producer.override.max.request.size", "1000"));
    send(record(records, 1, null, new byte[900]), BYTES, BYTES);

    assertThatThrownBy(() -> send(record(records, 2, null, new byte[1000]), BYTES, BYTES))
        .isInstanceOf(ConnectException.class)
        .hasMessageContainingAll(
            "Entry 2", "producer.override.max.request.size is 1000", "max.message.bytes");
  }

  @Test
  void sendsALargeEntryWhoseLimitIsUnknown() {
    byte[] payload = new byte[2 << 20];

    assertThat(send(record(records(Map.of()), 1, null, payload), BYTES, BYTES)).isSameAs(payload);
  }

  private static byte[] send(SourceRecord record, Converter key, Converter value) {
    return new FakeWorkerSourceTask(key, value).convert(record).value();
  }

  private static RecordEncoder records(Map<String, String> extra) {
    Map<String, String> settings = new HashMap<>(extra);
    settings.putAll(Map.of("topic", "log", "rsm.id", "a", "file.path", "unused"));
    return new RecordEncoder(FileSourceConnector.SETTINGS.parse(settings), "a", 0);
  }

  private static SourceRecord record(
      RecordEncoder records, long sequence, byte[] key, byte[] payload) {
    return records.encode(
        new Entry(sequence, key, payload, List.of()), OffsetFormat.offset(sequence));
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
}
