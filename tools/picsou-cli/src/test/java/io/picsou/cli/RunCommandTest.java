package io.picsou.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.picsou.rsm.file.FileApplier;
import io.picsou.runner.ConnectorProgress;
import io.picsou.runner.ConnectorState;
import io.picsou.runner.FakeConnectors;
import io.picsou.runner.StatisticsFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RunCommandTest {
  private static final String SOURCE = FakeConnectors.Source.class.getName();
  private static final String SINK = FakeConnectors.Sink.class.getName();

  @TempDir private Path directory;
  private final StringWriter err = new StringWriter();

  @BeforeEach
  void forgetProbes() {
    FakeConnectors.reset();
  }

  private Path file(String name, String... lines) throws IOException {
    return Files.write(directory.resolve(name), List.of(lines));
  }

  private int run(Object... arguments) {
    List<String> all = new ArrayList<>(List.of("run"));
    for (Object argument : arguments) {
      all.add(argument.toString());
    }
    all.add("--offsets=" + directory.resolve("offsets"));
    return Picsou.commandLine()
        .setErr(new PrintWriter(err, true))
        .execute(all.toArray(String[]::new));
  }

  private Path source() throws IOException {
    return file("source.properties", "name=source", "connector.class=" + SOURCE, "topic=t");
  }

  private Path sink() throws IOException {
    return file("sink.properties", "name=sink", "connector.class=" + SINK, "topics=t");
  }

  @Test
  void referencesToConfigProvidersAreResolved() throws IOException {
    FakeConnectors.probe("source").limit = 3;
    Path values = file("values", "topic=t");
    String reference = "topics=${file:" + values + ":%s}";
    Path missing =
        file("missing", "name=sink", "connector.class=" + SINK, reference.formatted("x"));
    Path sink = file("sink", "name=sink", "connector.class=" + SINK, reference.formatted("topic"));

    assertThat(run(source(), missing)).isEqualTo(2);
    assertThat(err.toString()).contains("topics: the config provider has no value");
    assertThat(run(source(), sink, "--until-idle=0.2")).isZero();
    assertThat(FakeConnectors.probe("sink").values).hasSize(3);
  }

  @Test
  void aReferenceToAnUnknownProviderStaysUnchanged() throws IOException {
    Path source =
        file(
            "file.properties",
            "name=lines",
            "connector.class=FileSource",
            "topic=t",
            "rsm.id=a",
            "file.format=lines",
            "file.path=" + file("${name:key}.log", "one line"));
    String copy = "${name:path:key}-${file:" + file("values", "suffix=copy") + ":suffix}";

    assertThat(run(source, fileSink(copy, "file.format=lines"), "--until-idle=0.2")).isZero();
    assertThat(directory.resolve("${name:path:key}-copy")).hasContent("one line");
  }

  @ParameterizedTest
  @CsvSource({
    "PicsouSink, picsou.secret, ${vault:link:secret}",
    "PicsouSource, picsou.ssl.keystore.password, ${vault:store}",
    "EtcdSink, etcd.password, prefix-${vault:etcd}"
  })
  void aPasswordMustNotReferToAnUnknownProvider(String type, String setting, String value)
      throws IOException {
    assertThat(run(file("secret", "name=x", "connector.class=" + type, setting + "=" + value)))
        .isEqualTo(2);
    assertThat(err.toString())
        .contains(setting + ": only the workers have the config provider 'vault'");
  }

  @Test
  void runsUntilIdleAndWritesStatistics() throws IOException {
    FakeConnectors.probe("source").limit = 100;
    Path statistics = directory.resolve("stats.json");
    assertThat(run(source(), sink(), "--until-idle=0.2", "--stats", statistics)).isZero();
    assertThat(FakeConnectors.probe("sink").values).hasSize(100);
    assertThat(StatisticsFile.read(statistics).connectors())
        .allSatisfy(connector -> assertThat(connector.confirmed()).isEqualTo(100))
        .hasSize(2);
    assertThat(err.toString())
        .containsPattern(
            "Transferred 100 entries in [0-9.]+ s: [1-9][0-9]* entries/s, 0 bytes crossed");
  }

  @Test
  void continuesIfStatisticsCannotBeWrittenAndWarnsOnce() throws IOException {
    FakeConnectors.probe("source").limit = 100;
    Path statistics = directory.resolve("gone").resolve("stats.json");
    assertThat(run(source(), sink(), "--until-idle=0.5", "--stats", statistics)).isZero();
    assertThat(FakeConnectors.probe("sink").values).hasSize(100);
    assertThat(err.toString()).containsOnlyOnce("stats.json cannot be written");
  }

  @Test
  void endlessHeartbeatsLeaveAPipelineIdleEvenIfNobodyConfirmsThem() throws IOException {
    FakeConnectors.probe("source").limit = Long.MAX_VALUE;
    FakeConnectors.probe("source").lastChange = 100;
    FakeConnectors.probe("sink").safe = 100;
    assertThat(run(source(), sink(), "--until-idle=0.2", "--give-up=10")).isZero();
  }

  @Test
  void heartbeatsDoNotHideAnUnconfirmedChange() throws IOException {
    FakeConnectors.probe("source").limit = Long.MAX_VALUE;
    FakeConnectors.probe("source").lastChange = 100;
    FakeConnectors.probe("sink").safe = 90;
    assertThat(run(source(), sink(), "--until-idle=0.2", "--give-up=0.5")).isEqualTo(1);
  }

  @Test
  void stopsWhenTheTimeIsUp() throws IOException {
    assertThat(run(source(), sink(), "--for=0.1")).isZero();
    assertThat(FakeConnectors.probe("source").stopped).isTrue();
  }

  @Test
  void failedTaskIsNamedAndEndsWithOneOnceTheRestIsIdle() throws IOException {
    FakeConnectors.probe("sink").fatal = new IllegalStateException("disk full");
    Path statistics = directory.resolve("stats.json");
    assertThat(run(source(), sink(), "--until-idle=0.2", "--stats", statistics)).isEqualTo(1);
    assertThat(err.toString())
        .contains("sink failed: disk full")
        .contains("these connectors have failed, for the reasons above: sink");
    assertThat(FakeConnectors.probe("source").stopped).isTrue();
    assertThat(StatisticsFile.read(statistics).connectors())
        .extracting(ConnectorProgress::connector, ConnectorProgress::state)
        .contains(tuple("sink", ConnectorState.FAILED), tuple("source", ConnectorState.RUNNING));
  }

  @Test
  void endsWithOneWhenNoConnectorIsLeft() throws IOException {
    FakeConnectors.probe("sink").fatal = new IllegalStateException("disk full");
    FakeConnectors.probe("source").fatal = new IllegalStateException("log damaged");
    assertThat(run(source(), sink())).isEqualTo(1);
    assertThat(err.toString()).contains("sink failed: disk full", "source failed: log damaged");
  }

  @Test
  void givesUpIfPendingRecordsMakeNoProgress() throws IOException {
    FakeConnectors.probe("source").limit = 100;
    FakeConnectors.probe("sink").safe = 90;
    assertThat(run(source(), sink(), "--until-idle=0.2", "--give-up=3")).isEqualTo(1);
    assertThat(err.toString())
        .contains(
            "work is left: source has 10 records that are not confirmed; sink has 10 records");
  }

  @Test
  void aSourceWithAnUnreachableLogIsNamedAndExitsWithOne() throws IOException {
    FakeConnectors.probe("source").limit = 0;
    FakeConnectors.probe("source").outage = "no answer from a:1";
    assertThat(run(source(), sink(), "--until-idle=0.1", "--give-up=3")).isEqualTo(1);
    assertThat(err.toString()).contains("source cannot read its log: no answer from a:1");
  }

  @Test
  void aLogThatBecomesUnreachableIsNotIdle() throws IOException {
    FakeConnectors.probe("source").limit = 100;
    FakeConnectors.probe("source").outage = "connection lost";
    assertThat(run(source(), sink(), "--until-idle=0.1", "--give-up=3")).isEqualTo(1);
    assertThat(FakeConnectors.probe("sink").values).hasSize(100);
    assertThat(err.toString()).contains("source cannot read its log: connection lost");
  }

  @Test
  void aSourceWithRetriableFailuresIsNotIdle() throws IOException {
    FakeConnectors.probe("source").failuresToCome.set(Integer.MAX_VALUE);
    assertThat(run(source(), sink(), "--until-idle=0.1", "--give-up=3")).isEqualTo(1);
    assertThat(err.toString()).contains("source cannot read its log: not now");
  }

  @Test
  void aLogFileThatDoesNotExistYetIsNamed() throws IOException {
    Path log = directory.resolve("absent.log");
    Path source =
        file(
            "file.properties",
            "name=absent",
            "connector.class=io.picsou.connect.source.FileSourceConnector",
            "topic=t",
            "rsm.id=a",
            "file.path=" + log);
    assertThat(run(source, sink(), "--until-idle=0.1", "--give-up=3")).isEqualTo(1);
    assertThat(err.toString())
        .contains("absent cannot read its log: log " + log + " does not exist yet");
  }

  @Test
  void theWaitAtARotationIsNotIdle() throws IOException {
    file("app.log.1", "old");
    assertThat(copyRotatedLog("app.log.*")).isZero();
    assertThat(directory.resolve("copy.log")).hasContent("old\nnew\n");
  }

  @Test
  void aPatternThatIsMalformedOrCannotMatchIsRefused() throws IOException {
    assertThat(copyRotatedLog("app.log.[")).isEqualTo(2);
    assertThat(err.toString()).contains("file.rotated.pattern");
    assertThat(copyRotatedLog("app.log.%i")).isEqualTo(2);
    assertThat(err.toString()).contains("it is a glob");
  }

  private int copyRotatedLog(String pattern) throws IOException {
    Path source =
        file(
            "file.properties",
            "name=rotated",
            "connector.class=io.picsou.connect.source.FileSourceConnector",
            "topic=t",
            "rsm.id=a",
            "file.format=lines",
            "file.path=" + file("app.log", "new"),
            "file.rotated.pattern=" + directory.resolve(pattern),
            "file.rotated.names={file}.{down:1}");
    return run(source, fileSink("copy.log", "file.format=lines"), "--until-idle=0.1");
  }

  private Path fileSink(String path, String setting) throws IOException {
    return file(
        "copy.properties",
        "name=copy",
        "connector.class=io.picsou.connect.sink.FileSinkConnector",
        "topics=t",
        "file.path=" + directory.resolve(path),
        setting);
  }

  @Test
  void aSecondWriterOfALogIsRefused() throws IOException {
    Path source =
        file(
            "file.properties",
            "name=lines",
            "connector.class=io.picsou.connect.source.FileSourceConnector",
            "topic=t",
            "rsm.id=a",
            "file.format=lines",
            "file.path=" + file("a.txt", "one line"));
    try (FileApplier first = FileApplier.open(directory.resolve("b.log"))) {
      assertThat(run(source, fileSink("b.log", ""), "--until-failure")).isEqualTo(1);
      assertThat(first.applied()).isZero();
    }
    assertThat(err.toString()).contains("b.log is being written by");
  }

  @Test
  void severalReplicasInOneConnectorAreRefused() throws IOException {
    assertThat(run(source(), fileSink("b-{replica}.log", "rsm.replicas=3"))).isEqualTo(2);
    assertThat(err.toString()).contains("rsm.replicas: needs Connect workers");
  }

  @Test
  void exitsAtTheFirstFailureIfRequested() throws IOException {
    FakeConnectors.probe("sink").fatal = new IllegalStateException("disk full");
    assertThat(run(source(), sink(), "--until-failure")).isEqualTo(1);
    assertThat(FakeConnectors.probe("source").stopped).isTrue();
  }

  @Test
  void everyWrongSettingIsNamedAndEndsWithTwo() throws IOException {
    Path wrong = file("wrong.properties", "name=x", "connector.class=" + SOURCE, "start=soon");
    assertThat(run(wrong, file("empty.properties"))).isEqualTo(2);
    assertThat(err.toString())
        .contains("wrong.properties: topic:")
        .contains("wrong.properties: start:")
        .contains("empty.properties: connector.class: is missing");
  }

  @Test
  void runsBothFormsOfJson() throws IOException {
    FakeConnectors.probe("source").limit = 3;
    Path source =
        file(
            "source.json",
            "{\"config\": {\"connector.class\": \"" + SOURCE + "\", \"topic\": \"t\",",
            "\"name\": \"source\"},",
            "\"name\": \"source\"}");
    Path sink =
        file(
            "sink.json",
            "{\"name\": \"sink\", \"connector.class\": \"" + SINK + "\",",
            "\"topics\": \"t\", \"tasks.max\": 1}");

    assertThat(run(source, sink, "--until-idle=0.2")).isZero();
    assertThat(FakeConnectors.probe("sink").values).hasSize(3);
    assertThat(err.toString()).doesNotContain("warning");
  }

  @Test
  void malformedJsonIsNamedWithItsLine() throws IOException {
    assertThat(run(file("a.json", "{", "\"name\": \"a\"", "\"config\": {}}"))).isEqualTo(2);
    assertThat(err.toString()).contains("a.json, line 3: invalid JSON").doesNotContain("missing");
  }

  @Test
  void theQuickStartNeedsOneFileForEachReplica() {
    Object[] files =
        Stream.of("1-reader", "2-sender", "3-receiver", "4-writer")
            .map(name -> "../../examples/quick-start/file/" + name + ".json")
            .toArray();

    assertThat(run(files)).isEqualTo(2);
    assertThat(err.toString().lines())
        .hasSize(4)
        .allMatch(line -> line.matches(".*(one file for each replica|is one replica).*"));
  }

  @Test
  void everyMissingFileIsNamed() {
    assertThat(run("no-such-file", "nor-this")).isEqualTo(2);
    assertThat(err.toString()).contains("no-such-file: there is no such").contains("nor-this");
  }

  @Test
  void helpNamesEverySubcommand() {
    StringWriter out = new StringWriter();
    assertThat(Picsou.commandLine().setOut(new PrintWriter(out, true)).execute("--help")).isZero();
    assertThat(Picsou.commandLine().getSubcommands().keySet())
        .contains("run", "connect", "mirror")
        .allSatisfy(name -> assertThat(out.toString()).containsPattern("(?m)^ +" + name + " "));
  }
}
