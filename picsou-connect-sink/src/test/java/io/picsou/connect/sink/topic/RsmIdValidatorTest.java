package io.picsou.connect.sink.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.connect.sink.FakeWorker;
import io.picsou.core.entry.EntryHeaders;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.LongRange;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.storage.HeaderConverter;
import org.apache.kafka.connect.storage.SimpleHeaderConverter;
import org.apache.kafka.connect.storage.StringConverter;

/** Headers pass through Connect's own header converters, as between a source and a sink. */
class RsmIdValidatorTest {
  private static final HeaderConverter SIMPLE = new SimpleHeaderConverter();

  @Provide
  Arbitrary<String> ids() {
    return Arbitraries.oneOf(
        Arbitraries.strings().ofMinLength(1),
        Arbitraries.strings().withChars("01.eE+-aftrusln:[]{},\"\\ ").ofMinLength(1).ofMaxLength(8),
        Arbitraries.strings().alpha().numeric().withChars("._-").ofMinLength(1).ofMaxLength(6),
        Arbitraries.of("01", "1", "true", "null", "1e3", "[a]", "2024-01-01", "{\"a\":1}", "NaN"));
  }

  @Property(seed = "1")
  void everyIdSurvives(@ForAll("ids") String id) {
    for (HeaderConverter converter :
        new HeaderConverter[] {SIMPLE, new StringConverter(), json()}) {
      RsmIdValidator inferred = new RsmIdValidator("");
      RsmIdValidator configured = new RsmIdValidator(id);
      ConnectHeaders headers = pass(converter, EntryHeaders.rsm(id));

      assertThat(inferred.check(headers)).isNull();
      assertThat(inferred.rsm()).isEqualTo(encodable(id));
      assertThat(configured.check(headers)).isNull();
    }
  }

  @Property(seed = "1")
  void differentIdsAreDifferent(@ForAll("ids") String id, @ForAll("ids") String other) {
    String problem = new RsmIdValidator(other).check(pass(SIMPLE, EntryHeaders.rsm(id)));

    if (!encodable(id).equals(other) && !convertedId(id).equals(other)) {
      assertThat(problem).contains("rsm.id");
    }
  }

  /** Topics of the first release have only the plain ID. */
  @Property(seed = "1")
  void recordsWithThePlainIdAloneAreAccepted(@ForAll("ids") String id) {
    ConnectHeaders headers = pass(SIMPLE, Map.of(EntryHeaders.RSM, id));

    assertThat(new RsmIdValidator(encodable(id)).check(headers)).isNull();
    assertThat(new RsmIdValidator(convertedId(id)).check(headers)).isNull();
  }

  /** Such a sink was configured when the plain header was the only one. */
  @Example
  void acceptsASinkConfiguredWithTheConvertedId() {
    assertThat(new RsmIdValidator("1").check(pass(SIMPLE, EntryHeaders.rsm("01")))).isNull();
    assertThat(new RsmIdValidator("01").check(pass(SIMPLE, EntryHeaders.rsm("1")))).isNotNull();
    assertThat(new RsmIdValidator("001").check(pass(SIMPLE, EntryHeaders.rsm("01")))).isNotNull();
  }

  @Property(seed = "1")
  void sequencesSurvive(@ForAll @LongRange(min = 1) long sequence) {
    ConnectHeaders headers = pass(SIMPLE, Map.of(EntryHeaders.SEQUENCE, Long.toString(sequence)));

    assertThat(new RecordDecoder("").toEntry(FakeWorker.record(3, null, headers)).sequence())
        .isEqualTo(sequence);
  }

  @Property(seed = "1")
  void theEntrysOwnHeadersSurvive(@ForAll byte[] value) {
    ConnectHeaders headers =
        pass(
            SIMPLE,
            Map.of(EntryHeaders.SEQUENCE, "1", EntryHeaders.OWN + "h", EntryHeaders.toText(value)));

    assertThat(
            new RecordDecoder("")
                .toEntry(FakeWorker.record(3, null, headers))
                .headers()
                .get(0)
                .value())
        .isEqualTo(value);
  }

  private static ConnectHeaders pass(HeaderConverter converter, Map<String, String> headers) {
    ConnectHeaders passed = new ConnectHeaders();
    headers.forEach((name, text) ->
        passed.add(
            name,
            converter.toConnectHeader(
                "log",
                name,
                converter.fromConnectHeader("log", name, Schema.STRING_SCHEMA, text))));
    return passed;
  }

  /** Returns the ID as seen by a sink that reads only the plain header. */
  private static String convertedId(String id) {
    return String.valueOf(
        pass(SIMPLE, Map.of(EntryHeaders.RSM, id)).lastWithName(EntryHeaders.RSM).value());
  }

  /** An unpaired surrogate cannot be encoded in UTF-8. */
  private static String encodable(String id) {
    return new String(id.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
  }

  private static HeaderConverter json() {
    JsonConverter converter = new JsonConverter();
    converter.configure(Map.of("converter.type", "header"));
    return converter;
  }
}
