package io.picsou.etcd.replication.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.ByteString;
import io.picsou.etcd.replication.codec.Field;
import io.picsou.etcd.replication.codec.FieldReader;
import io.picsou.etcd.replication.codec.FieldWriter;
import io.picsou.etcd.replication.codec.StoredNumber;
import io.picsou.etcd.replication.records.RewriteRecord.State;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Pattern;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.LongRange;

class FieldCodecTest {
  private static final long LARGEST = 999_999_999_999_999_999L;
  private static final String SAMPLE =
      "v1 count=812 shift=-1 lease=694d81 digest=000000d2 state=writing shared";

  /** The format of {@link #SAMPLE}, spelled out as release 1.9.0 does for its values. */
  private static final Pattern STRICT =
      Pattern.compile(
          "v1 count=[0-9]{1,18} shift=-?[0-9]{1,18} lease=[0-9a-f]{1,16}( digest=[0-9a-f]{8})?"
              + " state=(measuring|writing|waiting|finished)( shared)?");

  private static final Pattern MARKER_OF_1_9_0 =
      Pattern.compile(
          "v1 start=[0-9]{1,19} shift=-?[0-9]{1,19} bytes=[0-9]{1,9} keys=[0-9a-f]{8}( end| from=.*)",
          Pattern.DOTALL);

  private static List<Object> readSample(FieldReader fields) {
    return List.of(
        fields.next("count").number(),
        fields.next("shift").signed(),
        fields.next("lease").id(),
        fields.hasNext("digest") ? fields.next("digest").checksum() : 0,
        fields.next("state").constant(State.class),
        fields.flag("shared"));
  }

  private static FieldWriter writeSample(
      long count, long shift, long lease, int digest, State state, boolean shared) {
    return new FieldWriter()
        .number("count", count)
        .number("shift", shift)
        .id("lease", lease)
        .checksum("digest", digest)
        .constant("state", state)
        .flag("shared", shared);
  }

  private static ByteString utf8(String text) {
    return ByteString.copyFromUtf8(text);
  }

  /** Texts that replace a part of a value. The last one is the Persian digit 8. */
  @Provide
  Arbitrary<String> damage() {
    return Arbitraries.of(
        "",
        " ",
        "=",
        "-",
        "+",
        "7",
        "f",
        "F",
        "x",
        "\n",
        "1234567890123456",
        " end",
        " x=1",
        "\u06f8");
  }

  private static String damaged(String text, int index, int length, String replacement) {
    int start = index % (text.length() + 1);
    return text.substring(0, start)
        + replacement
        + text.substring(Math.min(text.length(), start + length));
  }

  @Example
  void theWriterSeparatesFieldsBySingleSpaces() {
    assertThat(writeSample(812, -1, 0x694d81, 0xd2, State.WRITING, true)).hasToString(SAMPLE);
  }

  @Property(seed = "1")
  void theReaderReturnsWhatWasWritten(
      @ForAll @LongRange(max = LARGEST) long count,
      @ForAll @LongRange(min = -LARGEST, max = LARGEST) long shift,
      @ForAll long lease,
      @ForAll int digest,
      @ForAll State state,
      @ForAll boolean shared) {
    ByteString value = writeSample(count, shift, lease, digest, state, shared).value();
    assertThat(value.toStringUtf8()).matches(STRICT);
    assertThat(FieldReader.parse(value, FieldCodecTest::readSample))
        .isEqualTo(List.of(count, shift, lease, digest, state, shared));
  }

  @Property(seed = "2")
  void escapedAndRawFieldsKeepAnyBytes(@ForAll byte[] escaped, @ForAll byte[] raw) {
    List<ByteString> written = List.of(ByteString.copyFrom(escaped), ByteString.copyFrom(raw));
    ByteString value =
        new FieldWriter().key("next", written.get(0)).endWith("from", written.get(1));
    assertThat(
            FieldReader.find(
                value, fields -> List.of(fields.next("next").key(), fields.rest("from"))))
        .contains(written);
  }

  @Property(seed = "3", tries = 5_000)
  void theReaderRefusesExactlyWhatAStrictPatternRefuses(
      @ForAll @IntRange(max = 80) int index,
      @ForAll @IntRange(max = 16) int length,
      @ForAll("damage") String replacement) {
    String text = damaged(SAMPLE, index, length, replacement);
    assertThat(FieldReader.find(utf8(text), FieldCodecTest::readSample).isPresent())
        .as(text)
        .isEqualTo(STRICT.matcher(text).matches());
  }

  @Property(seed = "4", tries = 5_000)
  void aMarkerInAsciiIsValidExactlyIfItIsForRelease190(
      @ForAll boolean isEnd,
      @ForAll @IntRange(max = 70) int index,
      @ForAll @IntRange(max = 8) int length,
      @ForAll("damage") String replacement) {
    String marker =
        "v1 start=812 shift=-1 bytes=262144 keys=5d0c1f3a " + (isEnd ? "end" : "from=a b");
    String text = damaged(marker, index, length, replacement).replace('\u06f8', '8');
    assertThat(SnapshotMarker.find(utf8(text)).isPresent())
        .as(text)
        .isEqualTo(MARKER_OF_1_9_0.matcher(text).matches());
  }

  @Example
  void unorderedFieldsMayRepeatAndMayBeUnknown() {
    FieldReader.Unordered fields =
        FieldReader.parse(utf8("v1 a=1 later ab=2 a=3"), FieldReader::unordered);
    assertThat(fields.all("a")).map(Field::number).containsExactly(1L, 3L);
    assertThat(fields.first("b").text()).isEmpty();
  }

  @Example
  void aRefusalNamesItsCause() {
    Function<FieldReader, Long> format = fields -> fields.next("base").number();
    List.of(
            List.of("v2 base=1", "version 1"),
            List.of("v1 bass=1", "'base' is missing"),
            List.of("v1 base=x", "invalid value 'x'"),
            List.of("v1 base=1 later=2", "unknown field"))
        .forEach(each ->
            assertThatIllegalArgumentException()
                .isThrownBy(() -> FieldReader.parse(utf8(each.get(0)), format))
                .withMessageContaining(each.get(1)));
  }

  @Property(seed = "5")
  void aMarkerWithLocalDigitsIsReadAndIsWrittenInAscii(
      @ForAll("locales") Locale locale,
      @ForAll @LongRange(max = LARGEST) long start,
      @ForAll @LongRange(min = -LARGEST, max = LARGEST) long shift) {
    String format = "v1 start=%d shift=%d bytes=%d keys=5d0c1f3a from=/shop/";
    ByteString local = utf8(String.format(locale, format, start, shift, 262_144));
    ByteString ascii = utf8(String.format(Locale.ROOT, format, start, shift, 262_144));
    assertThat(local).isNotEqualTo(ascii);

    assertThat(SnapshotMarker.isMarker(local)).isTrue();
    assertThat(SnapshotMarker.parse(local)).isEqualTo(SnapshotMarker.parse(ascii));
    assertThat(SnapshotMarker.parse(local).value()).isEqualTo(ascii);
    assertThat(SnapshotMarker.shiftIn(local)).isEqualTo(Math.max(0, shift));
  }

  @Property(seed = "6")
  void writingIgnoresTheDefaultLocale(@ForAll("locales") Locale locale) {
    String marker = "v1 start=812 shift=-1 bytes=262144 keys=5d0c1f3a end";
    Locale before = Locale.getDefault(Locale.Category.FORMAT);
    Locale.setDefault(Locale.Category.FORMAT, locale);
    try {
      assertThat(writeSample(812, -1, 0x694d81, 0xd2, State.WRITING, true)).hasToString(SAMPLE);
      assertThat(SnapshotMarker.parse(utf8(marker)).value()).isEqualTo(utf8(marker));
    } finally {
      Locale.setDefault(Locale.Category.FORMAT, before);
    }
  }

  @Provide
  Arbitrary<Locale> locales() {
    return Arbitraries.of("fa-IR", "ar-EG", "bn-BD", "my-MM").map(Locale::forLanguageTag);
  }

  /** The size of the database becomes a header of an entry, which 1.9.0 would leave out. */
  @Example
  void otherNumbersWithLocalDigitsAreRefused() {
    assertThat(StoredNumber.decode(utf8("v1 812"))).isEqualTo(812);
    assertThat(StoredNumber.decode(utf8("v1 \u06f8\u06f1\u06f2"))).isNull();
  }
}
