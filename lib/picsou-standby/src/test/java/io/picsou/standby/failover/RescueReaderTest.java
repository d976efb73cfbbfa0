package io.picsou.standby.failover;

import static io.picsou.etcd.client.EtcdClient.bytes;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.picsou.standby.failover.RescueFile.Entry;
import io.picsou.standby.failover.RescueFile.Kind;
import io.picsou.standby.failover.RescueReader.InvalidFileException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RescueReaderTest {
  private static final String V1 = "picsou rescue file v1\n";
  private static final String V2 = "picsou rescue file v2\n";

  @Provide
  Arbitrary<List<Entry>> entries() {
    Arbitrary<ByteString> bytes =
        Arbitraries.oneOf(
            Arbitraries.bytes().array(byte[].class).ofMaxSize(8).map(ByteString::copyFrom),
            Arbitraries.of("#", "#fff", "end", "%", "put", "a b").map(ByteString::copyFromUtf8));
    return Combinators.combine(
            Arbitraries.of(Kind.class), bytes.filter(key -> !key.isEmpty()), bytes.injectNull(0.2))
        .as(Entry::new)
        .list()
        .ofMaxSize(5);
  }

  private static List<String> lines(List<Entry> entries) {
    List<String> lines = new ArrayList<>(List.of(RescueFile.HEADER));
    entries.forEach(entry -> lines.add(entry.toString()));
    lines.add(RescueFile.END);
    return lines;
  }

  private static RescueReader reader(byte[] file) throws IOException {
    return new RescueReader("file", new ByteArrayInputStream(file));
  }

  private static List<Entry> read(byte[] file) throws IOException {
    List<Entry> entries = new ArrayList<>();
    try (RescueReader reader = reader(file)) {
      for (Entry entry = reader.next(); entry != null; entry = reader.next()) {
        entries.add(entry);
      }
    }
    return entries;
  }

  private static List<Entry> read(String file) throws IOException {
    return read(file.getBytes(UTF_8));
  }

  private static Entry put(String key, String value) {
    return new Entry(Kind.DIVERGED, bytes(key), bytes(value));
  }

  private static String pick(Random random, String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  @Property(tries = 500, seed = "1")
  void noEditorChangesTheEntries(@ForAll("entries") List<Entry> entries, @ForAll long seed)
      throws IOException {
    Random random = new Random(seed);
    String lineBreak = pick(random, "\n", "\r\n", "\r");
    StringBuilder text = new StringBuilder(pick(random, "", "\ufeff"));
    for (String line : lines(entries)) {
      text.append(pick(random, "", lineBreak, " # geprüft" + lineBreak, "#" + line + lineBreak))
          .append(pick(random, "", "\t", "  "))
          .append(line.replace(" ", pick(random, " ", "\t", "   ", "\u00a0")))
          .append(line.endsWith(" ") ? "" : pick(random, "", " ", "\t# 已检查 too"))
          .append(lineBreak);
    }
    String file = random.nextBoolean() ? text.toString() : text.toString().stripTrailing();
    String charset = pick(random, "UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE");
    assertThat(read(file.getBytes(Charset.forName(charset)))).isEqualTo(entries);
  }

  @Property(tries = 50, seed = "2")
  void aFileThatIsCutAnywhereIsRefused(@ForAll("entries") List<Entry> entries) {
    byte[] file = String.join("\n", lines(entries)).getBytes(UTF_8);
    for (int length = 0; length < file.length; length++) {
      byte[] cut = Arrays.copyOf(file, length);
      assertThatThrownBy(() -> read(cut)).isInstanceOf(InvalidFileException.class);
    }
  }

  @Property(tries = 1_000, seed = "3")
  void aDamagedByteAffectsOneEntryOrNamesALine(
      @ForAll("entries") List<Entry> entries, @ForAll long seed) throws IOException {
    Random random = new Random(seed);
    byte[] file = String.join("\n", lines(entries)).getBytes(UTF_8);
    int index = random.nextInt(file.length);
    file[index] = file[index] == '\n' ? file[index] : (byte) random.nextInt();
    try {
      assertThat(read(file)).filteredOn(each -> !entries.contains(each)).hasSizeLessThan(2);
    } catch (InvalidFileException e) {
      assertThat(e).hasMessageMatching("file:\\d+: .+");
    }
  }

  @Test
  void typedTextIsStoredAsUtf8() throws IOException {
    String file = V2 + "Diverged PUT /café 東京%20%c3%a9😀\nend\ndiverged put /color #fff";
    for (String charset : List.of("UTF-8", "UTF-16")) {
      assertThat(read(file.getBytes(Charset.forName(charset))))
          .containsExactly(put("/café", "東京 é😀"), put("/color", "#fff"));
    }
  }

  @Test
  void aLegacyEncodingIsAcceptedOnlyInComments() throws IOException {
    assertThat(read((V2 + "# für\ndiverged put k v # é\nend").getBytes(ISO_8859_1))).hasSize(1);
    assertThatThrownBy(() -> read((V2 + "diverged put k für\nend").getBytes(ISO_8859_1)))
        .hasMessageContaining("file:2: the value is not valid UTF-8");
  }

  @Test
  void version1NeedsNoLastLineButALastLineBreak() throws IOException {
    assertThat(read(V1 + "diverged put k 129900\ndiverged put empty \n"))
        .containsExactly(put("k", "129900"), put("empty", ""));
    assertThatThrownBy(() -> read(V1 + "diverged put k 129")).hasMessageContaining("cut short");
  }

  @Test
  void eachOfSeveralConcatenatedFilesMustBeComplete() throws IOException {
    String complete = V2 + "diverged put k v\nend\n";
    assertThat(read(V1 + "diverged put k v\n" + complete + "\ufeff" + complete)).hasSize(3);
    assertThatThrownBy(() -> read(V2 + "diverged put k v\n" + complete))
        .hasMessageContaining("file:3: the line 'end' is missing");
  }

  @ParameterizedTest
  @CsvSource({
    "diverged put k secret word,  %20",
    "diverged put k secret #5,    %20",
    "diverged put k # secret,     %20",
    "diverged delete k secret,    %20",
    "diverged put k secret100%,   %25",
    "diverged put k secret%-1,    %25",
    "diverged put k\u200b secret, U+200B",
    "lost put k secret,           'diverged, leased or superseded'",
    "// secret,                   a comment starts with #"
  })
  void anAmbiguousLineIsNamedButNotQuoted(String line, String advice) {
    assertThatThrownBy(() -> read(V2 + "\r\n" + line + "\nend\n"))
        .hasMessageStartingWith("file:3: ")
        .hasMessageContaining(advice)
        .hasMessageNotContaining("secret");
  }

  @Test
  void otherFilesAreRefused() {
    assertThatThrownBy(() -> read("")).hasMessage("file:1: expected 'picsou rescue file v2'");
    assertThatThrownBy(() -> read("diverged put k v\n")).hasMessageContaining("expected 'picsou");
    assertThatThrownBy(() -> read("picsou rescue file v3\n")).hasMessageContaining("version");
  }

  @ParameterizedTest
  @CsvSource({
    "diverged put k 1;diverged put k 2,                      1",
    "diverged put k 1;diverged delete k,                     1",
    "diverged put k 1;leased put k 2,                        1",
    "superseded put k 1;diverged put k 2;superseded put k 3, 1",
    "superseded put k 1;superseded delete k,                 1",
    "diverged put k 1;superseded delete k,                   0"
  })
  void theLastWriteOfAKeyCounts(String lines, int expected) throws IOException {
    byte[] file = (V1 + lines.replace(';', '\n') + "\n").getBytes(UTF_8);
    List<Entry> entries = read(file);
    RescueIndex index = new RescueIndex(reader(file));
    assertThat(IntStream.range(0, entries.size()).filter(i -> index.counts(i, entries.get(i))))
        .containsExactly(expected);
  }
}
