package io.picsou.it.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.it.fixtures.TestFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the files of {@code make dist} work without Maven and without the sources. */
@Tag("slow")
class DistIT {
  private static final Path WORK = TestFiles.workDirectory(DistIT.class);
  private static final Path ROOT = TestFiles.examples().getParent();

  private static String picsou;

  @BeforeAll
  static void buildAndUnpackTheArchive() throws Exception {
    run("bash", ROOT.resolve("scripts/dist.sh").toString());
    Path dist = ROOT.resolve("build/dist");
    assertThat(dist).isDirectoryContaining("glob:**-sink-*-plugin.zip");
    assertThat(dist).isDirectoryContaining("glob:**-source-*-plugin.zip");
    run("tar", "-xzf", TestFiles.only(dist, "picsou-*.tar.gz").toString());
    picsou = TestFiles.only(WORK, "picsou-*").resolve("picsou").toString();
  }

  @Test
  void theArchiveCopiesAnEtcdClusterIntoAnother() throws Exception {
    try (EtcdCluster a = EtcdCluster.start(WORK.resolve("a"), 1);
        EtcdCluster b = EtcdCluster.start(WORK.resolve("b"), 1);
        EtcdClient from = new EtcdClient(a.endpoint(0));
        EtcdClient to = new EtcdClient(b.endpoint(0))) {
      from.put("kept", "value");
      from.put("deleted", "value");
      from.delete("deleted");
      write("source", "EtcdSource", "topic=a", "rsm.id=a", "etcd.endpoints=" + a.endpoint(0));
      write("sink", "EtcdSink", "topics=a", "etcd.endpoints=" + b.endpoint(0));

      String output = run(picsou, "run", "source", "sink", "--until-idle=1");

      assertThat(output).doesNotContain("Exception");
      assertThat(to.content()).containsEntry("kept", "value").doesNotContainKey("deleted");
    }
  }

  @Test
  void theArchiveReplicatesALogThroughKafkaWithTheShims() throws Exception {
    Path output = WORK.resolve("brokers.txt");
    Path errors = WORK.resolve("brokers-errors.txt");
    String libs = "--kafka-libs=" + System.getProperty("picsou.it.kafka-libs");
    Process brokers =
        new ProcessBuilder(picsou, "shim", "brokers", "--brokers=1", libs, "--until-eof")
            .directory(WORK.toFile())
            .redirectOutput(output.toFile())
            .redirectError(errors.toFile())
            .start();
    try {
      await()
          .atMost(Duration.ofMinutes(3))
          .until(() -> !brokers.isAlive() || Files.readString(output).endsWith("\n"));
      assertThat(brokers.isAlive()).as(Files.readString(errors)).isTrue();
      Files.write(
          WORK.resolve("shim"),
          List.of(
              "bootstrap.servers=" + Files.readString(output).strip(),
              "replicas=1",
              "topic.replication.factor=1",
              "topic.min.insync.replicas=1"));

      shim(
          "produce",
          "--until-idle=10",
          "--set=replica=0",
          "--set=source=generator",
          "--set=generator.entries=100");
      String report = shim("consume", "--until-idle=20", "--set=target=count");

      assertThat(report).contains("deliveredEntries=100,");
    } finally {
      brokers.destroy();
      brokers.waitFor(60, TimeUnit.SECONDS);
      brokers.destroyForcibly();
    }
  }

  @Test
  void theTestcontainersLibraryCanBeInstalledWithoutOtherModules() throws IOException {
    Path dist = ROOT.resolve("build/dist");

    assertThat(dist).isDirectoryContaining("glob:**/picsou-testcontainers-*.jar");
    assertThat(TestFiles.only(dist, "picsou-testcontainers-*.pom"))
        .content()
        .doesNotContain("<parent>", "${")
        .containsOnlyOnce("<groupId>io.picsou</groupId>");
  }

  @Test
  void theBomListsEveryPublishedArtifactAndInheritsNothing() throws IOException {
    Path group = ROOT.resolve("build/dist/maven-repository/io/picsou");
    Path bom = TestFiles.only(TestFiles.only(group.resolve("picsou-bom"), "*"), "*.pom");
    List<String> artifacts =
        Stream.of(group.toFile().list())
            .filter(name -> !name.equals("picsou"))
            .map(name -> "<artifactId>" + name + "</artifactId>")
            .toList();

    assertThat(bom).content().contains(artifacts).doesNotContain("<parent>", "${", "junit");
  }

  @ParameterizedTest
  @CsvSource({"picsou-connect-source", "picsou-connect-sink"})
  void theMavenRepositoryHasThePluginArchive(String plugin) throws IOException {
    Path dist = ROOT.resolve("build/dist");
    Path version = TestFiles.only(dist.resolve("maven-repository/io/picsou/" + plugin), "*");

    assertThat(TestFiles.only(version, "*-plugin.zip"))
        .hasSameBinaryContentAs(TestFiles.only(dist, plugin + "-*-plugin.zip"));
  }

  @Test
  void theSameBuildGivesTheSameChecksums() throws Exception {
    String script = ROOT.resolve("scripts/dist.sh").toString();

    run("env", "TZ=Asia/Tokyo", "sh", "-c", "umask 077; exec \"$0\" again", script);

    assertThat(WORK.resolve("again/SHA256SUMS"))
        .hasSameTextualContentAs(ROOT.resolve("build/dist/SHA256SUMS"));
  }

  @ParameterizedTest
  @CsvSource({
    "picsou, .tar.gz, tar -tzf",
    "picsou-connect-source, -plugin.zip, jar -tf",
    "picsou-connect-sink, -plugin.zip, jar -tf"
  })
  void theSbomListsTheLibrariesOfItsArchive(String name, String suffix, String list)
      throws Exception {
    Path dist = ROOT.resolve("build/dist");
    Path archive = TestFiles.only(dist, name + "-[0-9]*" + suffix);
    List<String> expected =
        components(TestFiles.only(dist, name + "-[0-9]*.cdx.json")).map(DistIT::jarName).toList();

    String files = run("sh", "-c", list + " \"$0\"", archive.toString());

    assertThat(files.lines().filter(file -> file.endsWith(".jar")))
        .map(jar -> jar.replaceAll(".*/(zz-)?|-linux-\\w+", ""))
        .containsExactlyInAnyOrderElementsOf(expected);
  }

  @Test
  void theNoticeNamesEveryThirdPartyLibrary() throws IOException {
    Path home = Path.of(picsou).getParent();
    List<String> libraries =
        components(home.resolve("sbom.cdx.json"))
            .filter(component -> !component.path("group").asText().equals("io.picsou"))
            .map(component -> component.path("name").asText())
            .toList();

    assertThat(Files.readString(home.resolve("NOTICE")).split("[\\s,]+")).containsAll(libraries);
  }

  @Test
  void theCommandShipsTheNewestKafkaClient() throws IOException {
    Path newest = Path.of(System.getProperty("picsou.it.newest-kafka-libs"));

    assertThat(TestFiles.only(Path.of(picsou).resolveSibling("lib"), "kafka-clients-*"))
        .hasSameBinaryContentAs(TestFiles.only(newest, "kafka-clients-*"));
  }

  /** Returns the module that an SBOM describes, unless it has no jar, and its libraries. */
  private static Stream<JsonNode> components(Path file) throws IOException {
    JsonNode sbom = new ObjectMapper().readTree(file.toFile());
    return Stream.concat(
            Stream.of(sbom.at("/metadata/component")), sbom.path("components").valueStream())
        .filter(component -> !component.path("purl").asText().endsWith("type=pom"));
  }

  private static String jarName(JsonNode component) {
    return component.path("name").asText() + "-" + component.path("version").asText() + ".jar";
  }

  @Test
  void theArchiveSaysHowToProvideTheJarsOfABroker() throws Exception {
    assertThat(runExpecting(2, picsou, "shim", "brokers")).contains("Set --kafka-libs");
  }

  private static String shim(String subcommand, String... options) throws Exception {
    Stream<String> command = Stream.of(picsou, "shim", subcommand, "--config=shim");
    return run(Stream.concat(command, Arrays.stream(options)).toArray(String[]::new));
  }

  private static void write(String name, String connector, String... settings) throws IOException {
    List<String> lines = List.of("name=" + name, "connector.class=" + connector);
    Files.write(
        WORK.resolve(name), Stream.concat(lines.stream(), Arrays.stream(settings)).toList());
  }

  private static String run(String... command) throws IOException, InterruptedException {
    return runExpecting(0, command);
  }

  /** Runs a command in the working directory, checks its exit code, and returns its output. */
  private static String runExpecting(int exitCode, String... command)
      throws IOException, InterruptedException {
    Path output = WORK.resolve("output.txt");
    Process process =
        new ProcessBuilder(command)
            .directory(WORK.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    boolean ended = process.waitFor(120, TimeUnit.SECONDS);
    process.destroyForcibly();
    assertThat(ended).as(Files.readString(output)).isTrue();
    assertThat(process.exitValue()).as(Files.readString(output)).isEqualTo(exitCode);
    return Files.readString(output);
  }
}
