package io.picsou.cli.log;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.picsou.cli.Picsou;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.Frame;
import io.picsou.core.entry.Header;
import io.picsou.core.proof.Ed25519;
import io.picsou.core.proof.ProofVerifier;
import io.picsou.core.proof.SigningCluster;
import io.picsou.rsm.EntryApplier;
import io.picsou.rsm.file.FileConfig;
import io.picsou.rsm.file.FileLogAppender;
import io.picsou.rsm.file.FileLogReader;
import io.picsou.rsm.file.LogFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.config.AbstractConfig;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogCommandTest {
  @TempDir private Path directory;
  private Path log;
  private StringWriter out;
  private StringWriter err;

  @BeforeEach
  void nameLog() {
    log = directory.resolve("a log");
  }

  private int picsou(String command, Object... arguments) {
    out = new StringWriter();
    err = new StringWriter();
    String[] all =
        Stream.concat(
                Stream.of("log", command, log.toString()),
                Arrays.stream(arguments).map(Object::toString))
            .toArray(String[]::new);
    return Picsou.commandLine()
        .setOut(new PrintWriter(out, true))
        .setErr(new PrintWriter(err, true))
        .execute(all);
  }

  @Test
  void catPrintsWhatWasAppended() {
    assertThat(picsou("append", "one", "two", "--key=k")).isZero();
    assertThat(picsou("append", "--", "-")).isZero();
    assertThat(picsou("cat")).isZero();
    assertThat(out.toString().lines())
        .containsExactly("1\tk\tone", "2\tk\ttwo", "3\t-\tbase64:LQ==");
    assertThat(picsou("cat", "--from=2", "--to=2", "--json")).isZero();
    assertThat(out.toString().lines())
        .containsExactly("{\"sequence\":2,\"key\":\"k\",\"payload\":\"two\",\"headers\":{}}");
  }

  @Test
  void catDecodesEtcdEntriesAndNamesTheFirstOtherOne() {
    byte[] revision = {1, 1, 1, 'k', 1, (byte) 0xff, 2, 1, 'd'};
    try (FileLogAppender appender = FileLogAppender.open(log)) {
      appender.append(Frame.of(List.of(Entry.of(1, revision), Entry.of(2, new byte[] {9}))));
    }
    assertThat(picsou("cat", "--etcd")).isEqualTo(1);
    assertThat(out.toString().replace('"', '\'').lines())
        .containsExactly(
            "{'sequence':1,'type':'revision','changes':["
                + "{'op':'put','key':'k','value':{'base64':'/w=='}},{'op':'delete','key':'d'}]}");
    assertThat(err.toString()).contains("entry 2 is not an etcd entry");
  }

  private int appendInput(byte[] input, Object... arguments) {
    InputStream before = System.in;
    System.setIn(new ByteArrayInputStream(input));
    try {
      return picsou("append", arguments);
    } finally {
      System.setIn(before);
    }
  }

  private List<String> payloads() throws InterruptedException {
    List<String> payloads = new ArrayList<>();
    try (FileLogReader reader = FileLogReader.open(log, 0)) {
      for (Frame run = reader.read(1, Duration.ZERO);
          run != null;
          run = reader.read(1, Duration.ZERO)) {
        payloads.add(new String(run.entries().get(0).payload(), ISO_8859_1));
      }
    }
    return payloads;
  }

  @Test
  void entriesHoldTheBytesOfTheirLines() throws Exception {
    byte[] input = "caf\u00e9\n\ntab\tand\rCR\r\n\0\u00ff\nlast".getBytes(ISO_8859_1);
    assertThat(appendInput(input)).isZero();
    assertThat(payloads()).containsExactly("caf\u00e9", "", "tab\tand\rCR\r", "\0\u00ff", "last");
    assertThat(err.toString()).contains("1 lines end in CR LF").contains("--crlf");
  }

  @Test
  void crlfRemovesCarriageReturns() throws Exception {
    assertThat(appendInput("one\r\ntwo\nthree\r\n".getBytes(ISO_8859_1), "--crlf")).isZero();
    assertThat(payloads()).containsExactly("one", "two", "three");
    assertThat(err.toString()).isEmpty();
  }

  @Test
  void aLineThatIsTooLongIsNamedAndThoseBeforeItAreAppended() throws Exception {
    byte[] input = new byte[EntryCodec.MAX_ENTRY_BYTES + 10];
    Arrays.fill(input, (byte) 'x');
    input[3] = '\n';
    assertThat(appendInput(input, "--key=k")).isEqualTo(1);
    assertThat(err.toString()).contains("line 2 has more than 67108839 bytes");
    assertThat(payloads()).containsExactly("xxx");
  }

  @Test
  void textThatTheLocaleCouldNotDecodeIsRefused() {
    assertThat(picsou("append", "caf\uFFFD")).isEqualTo(2);
    assertThat(err.toString()).contains("is not valid", "LC_ALL");
    assertThat(log).doesNotExist();
  }

  @Test
  void headersOfOneNameAreAllPrinted() throws IOException {
    List<Header> headers =
        List.of(new Header("h", new byte[] {'1'}), new Header("h", null), new Header("i", null));
    try (FileLogAppender appender = FileLogAppender.open(log)) {
      appender.append(Frame.of(List.of(new Entry(1, null, new byte[] {-1}, headers))));
    }
    assertThat(picsou("cat", "--json")).isZero();
    assertThat(new ObjectMapper().readTree(out.toString()))
        .isEqualTo(
            new ObjectMapper()
                .readTree(
                    "{\"sequence\":1,\"key\":null,\"payload\":{\"base64\":\"/w==\"},"
                        + "\"headers\":{\"h\":[\"1\",null],\"i\":null}}"));
  }

  @Test
  void wrongKeyFilesAreNamed() throws IOException {
    Path keys = Files.createDirectories(directory.resolve("keys"));
    assertThat(picsou("append", "one", "--sign=" + keys)).isEqualTo(2);
    assertThat(err.toString()).contains("cluster.properties: there is no such file");
    Files.writeString(keys.resolve("cluster.properties"), "rsm=a\nepoch=0\n");
    assertThat(picsou("append", "one", "--sign=" + keys)).isEqualTo(2);
    assertThat(err.toString()).contains("cluster.properties: signers is ''");
    Files.writeString(keys.resolve("cluster.properties"), "rsm=a\nepoch=0\nsigners=1\n");
    Files.writeString(keys.resolve("replica-0.key"), "no key");
    assertThat(picsou("append", "one", "--sign=" + keys)).isEqualTo(2);
    assertThat(err.toString()).contains("replica-0.key: this is not an Ed25519 key");
  }

  @Test
  void signedEntriesBearAProofThatThePrintedKeysVerify() throws Exception {
    Path keys = directory.resolve("keys");
    StringWriter printed = new StringWriter();
    int made =
        Picsou.commandLine()
            .setOut(new PrintWriter(printed, true))
            .execute("log", "keygen", keys.toString(), "--rsm=a", "--epoch=2");
    assertThat(made).isZero();
    assertThat(picsou("append", "--count=5000", "--sign=" + keys)).isZero();

    String setting = printed.toString().trim();
    assertThat(setting).startsWith("picsou.sending.keys=");
    List<PublicKey> known =
        Arrays.stream(setting.substring(setting.indexOf('=') + 1).split(","))
            .map(key -> Ed25519.publicKey(Base64.getDecoder().decode(key)))
            .toList();
    SigningCluster cluster = new SigningCluster(2, known, List.of(1L, 1L, 1L, 1L), 3);
    ProofVerifier verifier = new ProofVerifier("a", List.of(cluster));
    long sound = 0;
    try (FileLogReader reader = FileLogReader.open(log, 0, 0, FileLogReader.IfMissing.FAIL)) {
      for (Frame run = reader.read(1 << 20, Duration.ZERO);
          run != null;
          run = reader.read(1 << 20, Duration.ZERO)) {
        assertThat(verifier.verify(run).breaches()).isEmpty();
        sound += run.count();
      }
    }
    assertThat(sound).isEqualTo(5000);
  }

  @Test
  void statCountsGeneratedEntries() throws IOException {
    assertThat(picsou("append", "--count=1000", "--bytes=10")).isZero();
    assertThat(picsou("stat", "--json")).isZero();
    JsonNode statistics = new ObjectMapper().readTree(out.toString());
    assertThat(statistics.get("entries").asLong()).isEqualTo(1000);
    assertThat(statistics.get("first").asLong()).isEqualTo(1);
    assertThat(statistics.get("last").asLong()).isEqualTo(1000);
    assertThat(statistics.get("bytes").asLong()).isEqualTo(1000 * (24 + 10));
    assertThat(statistics.get("smallest").asInt()).isEqualTo(24 + 10);
    assertThat(statistics.get("sha256").asText()).hasSize(64);
    assertThat(statistics.get("problem").isNull()).isTrue();
  }

  @Test
  void equalEntriesMakeEqualLogs() throws IOException {
    assertThat(picsou("append", "--count=100", "--seed=5")).isZero();
    byte[] bytes = Files.readAllBytes(log);
    Files.delete(log);
    assertThat(picsou("append", "--count=100", "--seed=5")).isZero();
    assertThat(log).hasBinaryContent(bytes);
  }

  @Test
  void verifyAcceptsAnIntactLog() {
    picsou("append", "one", "two");
    assertThat(picsou("verify")).isZero();
    assertThat(out.toString()).contains("intact, 2 entries");
  }

  @Test
  void verifyNamesRecordAndByteOfATornTail() throws IOException {
    picsou("append", "one", "two");
    long start = Files.size(log);
    picsou("append", "three");
    byte[] bytes = Files.readAllBytes(log);
    Files.write(log, Arrays.copyOf(bytes, bytes.length - 1));
    assertThat(picsou("verify")).isEqualTo(1);
    assertThat(err.toString())
        .contains("torn tail")
        .contains("byte " + start)
        .contains("entry 3")
        .contains("the 2 entries before that are intact");
    assertThat(picsou("stat")).isEqualTo(1);
  }

  @Test
  void verifyNamesRecordAndByteOfDamage() throws IOException {
    picsou("append", "one");
    long start = Files.size(log);
    picsou("append", "two", "three");
    byte[] bytes = Files.readAllBytes(log);
    bytes[(int) start + 25] ^= 1;
    Files.write(log, bytes);
    assertThat(picsou("verify")).isEqualTo(1);
    assertThat(err.toString()).contains("record 2 at byte " + start).contains("the 1 entries");
    assertThat(picsou("cat")).isEqualTo(1);
    assertThat(out.toString()).isEqualTo("1\t-\tone" + System.lineSeparator());
  }

  @Test
  void missingAndForeignFilesAreNamed() throws IOException {
    for (String command : new String[] {"cat", "stat", "verify"}) {
      assertThat(picsou(command)).isEqualTo(1);
      assertThat(err.toString()).contains(log.toString());
    }
    Files.writeString(log, "this is no log at all, but it is long enough");
    assertThat(picsou("verify")).isEqualTo(1);
    assertThat(err.toString()).contains("not a Picsou log file");
  }

  /** Writes two lines as FileSink does. */
  private void writeTextCopy(long segmentBytes) throws InterruptedException {
    Map<String, Object> settings =
        Map.of(
            "file.path",
            log.toString(),
            "file.format",
            "lines",
            "file.segment.bytes",
            segmentBytes);
    try (EntryApplier applier =
        new FileConfig(new AbstractConfig(FileConfig.applierSettings(), settings, false))
            .openApplier()) {
      applier.apply(
          Frame.of(
              List.of(
                  Entry.of(1, "one".getBytes(ISO_8859_1)),
                  Entry.of(2, "three".getBytes(ISO_8859_1)))));
      applier.flush();
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 5})
  void aTextCopyIsKnownByItsCheckpoint(long segmentBytes) throws Exception {
    writeTextCopy(segmentBytes);

    assertThat(picsou("verify")).isZero();
    assertThat(out.toString())
        .contains("2 lines, as its checkpoint says", "Lines have no checksums")
        .doesNotContain("intact");
    assertThat(picsou("stat", "--json")).isZero();
    assertThat(out.toString().replace('"', '\''))
        .contains("'entries':2,'first':1,'last':2,'bytes':10,'smallest':4,'largest':6")
        .doesNotContain("unread");
    assertThat(picsou("cat")).isOne();
    assertThat(err.toString()).contains("of text, not of records").doesNotContain("restore");
  }

  @Test
  void aTextCopyMayBeLongerThanItsCheckpointButNotShorter() throws Exception {
    writeTextCopy(0);

    Files.writeString(log, "one\nthree\nfour\n");
    assertThat(picsou("verify")).isZero();
    assertThat(out.toString()).contains("The 5 bytes after the checkpoint were not checked.");
    assertThat(picsou("stat")).isZero();
    assertThat(out.toString()).contains("last      2", "unread    5 bytes");

    Files.writeString(log, "one\n");
    assertThat(picsou("verify")).isOne();
    assertThat(err.toString()).contains("line 2 ends at byte 10: it has only 4 bytes");
    assertThat(picsou("stat")).isOne();
  }

  @Test
  void textWithoutACheckpointNeedsItsFormat() throws IOException {
    Files.writeString(log, "one\ntwo\n");
    for (String command : List.of("stat", "verify")) {
      assertThat(picsou(command)).isOne();
      assertThat(err.toString()).contains("pass --format lines").doesNotContain("restore");
      assertThat(picsou(command, "--format", "lines")).isZero();
    }
    assertThat(out.toString()).contains("2 lines, all complete", "no valid checkpoint");

    Files.writeString(log, "one\ntw");
    assertThat(picsou("verify", "--format=lines")).isOne();
    assertThat(err.toString()).contains("ends within line 2").doesNotContainIgnoringCase("restore");
  }

  @Test
  void invalidUsageIsRejected() {
    assertThat(picsou("append", "text", "--count=1")).isEqualTo(2);
    assertThat(picsou("cat", "--from=0")).isEqualTo(2);
    assertThat(picsou("cat", "--from=3", "--to=2")).isEqualTo(2);
  }

  @Test
  void trimDeletesWholeSegmentsAndCatStartsAfterThem() {
    assertThat(picsou("append", "--segment-bytes=70", "a", "b", "c", "d", "e")).isZero();
    assertThat(picsou("trim")).isEqualTo(2);
    assertThat(picsou("trim", "--before=4")).isZero();
    assertThat(out.toString()).contains("deleted entries 1 to 2");
    assertThat(picsou("trim", "--keep-bytes=42")).isZero();
    assertThat(picsou("cat")).isZero();
    assertThat(out.toString().lines()).containsExactly("3\t-\tc", "4\t-\td", "5\t-\te");
    assertThat(picsou("cat", "--from=2")).isOne();
    assertThat(err.toString()).contains("entry 2 is needed next, but it was deleted");
  }

  @Test
  void appendFailsIfItsLogIsDeleted() {
    InputStream original = System.in;
    System.setIn(
        new ByteArrayInputStream("one\n".getBytes(ISO_8859_1)) {
          @Override
          public synchronized int read(byte[] into, int from, int length) {
            assertThat(log.toFile().delete()).isTrue();
            return super.read(into, from, length);
          }
        });
    try {
      assertThat(picsou("append")).isOne();
    } finally {
      System.setIn(original);
    }

    assertThat(err.toString()).contains("was deleted");
  }

  @Test
  void appendWritesCompleteLinesBeforeItWaitsForMore() {
    List<Long> entriesAtRead = new ArrayList<>();
    InputStream original = System.in;
    System.setIn(
        new ByteArrayInputStream("one\ntwo\nthr".getBytes(ISO_8859_1)) {
          @Override
          public synchronized int read(byte[] into, int from, int length) {
            entriesAtRead.add(LogFiles.verify(log).entries());
            return super.read(into, from, length);
          }
        });
    try {
      assertThat(picsou("append")).isZero();
    } finally {
      System.setIn(original);
    }

    assertThat(entriesAtRead).startsWith(0L, 2L);
  }
}
