package io.picsou.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.common.connect.PluginVersion;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The launcher script, in a copy of the project that is built already and has spaces in its path.
 */
class LauncherIT {
  private static final Path SCRIPT = Path.of("..", "..", "picsou").toAbsolutePath().normalize();
  private static final String VERSION = "picsou " + PluginVersion.build() + "\n";

  @TempDir private Path directory;
  private Path root;

  private record Result(int exitCode, String output) {}

  @BeforeEach
  void copyProject() throws IOException {
    root = Files.createDirectories(directory.resolve("a clone"));
    Path target = Files.createDirectories(root.resolve("tools/picsou-cli/target"));
    Files.copy(SCRIPT, root.resolve("picsou"));
    assertThat(root.resolve("picsou").toFile().setExecutable(true)).isTrue();
    Files.writeString(target.resolve("class-path"), System.getProperty("java.class.path"));
  }

  private Result launch(Path script, Map<String, String> environment, String... arguments)
      throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder("bash", script.toString());
    builder.command().addAll(List.of(arguments));
    builder.environment().putAll(environment);
    Process process = builder.directory(directory.toFile()).redirectErrorStream(true).start();
    String output;
    try (InputStream in = process.getInputStream()) {
      output = new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
    assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
    return new Result(process.exitValue(), output);
  }

  private Map<String, String> fakeJava(String version) throws IOException {
    Path home = directory.resolve("fake jdk");
    Path java = Files.createDirectories(home.resolve("bin")).resolve("java");
    Files.writeString(
        java, "#!/bin/sh\necho 'openjdk version \"" + version + "\"' >&2\necho \"$@\"\n");
    assertThat(java.toFile().setExecutable(true)).isTrue();
    return Map.of("JAVA_HOME", home.toString());
  }

  @Test
  void runsTheCommandFromAnywhereAndPassesItsExitCodeOn() throws Exception {
    assertThat(launch(root.resolve("picsou"), Map.of(), "--version"))
        .isEqualTo(new Result(0, VERSION));
    assertThat(launch(root.resolve("picsou"), Map.of(), "run", "no such file").exitCode())
        .isEqualTo(2);
  }

  @Tag("slow")
  @Test
  void runsThroughASymbolicLink() throws Exception {
    Path link = Files.createSymbolicLink(directory.resolve("link"), root.resolve("picsou"));
    assertThat(launch(link, Map.of(), "--version").output()).isEqualTo(VERSION);
  }

  @Tag("slow")
  @Test
  void runsWhereCdPrintsAndSearchesOtherFolders() throws Exception {
    Path script = directory.relativize(root.resolve("picsou"));
    assertThat(launch(script, Map.of("CDPATH", "."), "--version"))
        .isEqualTo(new Result(0, VERSION));
  }

  @Test
  @Tag("slow")
  void runsFromAnArchiveWithoutMavenOrSources() throws Exception {
    Files.delete(root.resolve("tools/picsou-cli/target/class-path"));
    Path lib = Files.createDirectory(root.resolve("lib"));
    String[] classPath = System.getProperty("java.class.path").split(File.pathSeparator, -1);
    for (String jar : classPath) {
      if (jar.endsWith(".jar")) {
        Files.copy(Path.of(jar), lib.resolve(Path.of(jar).getFileName()));
      }
    }
    jarOf(Path.of("target", "classes"), lib.resolve("picsou-cli.jar"));
    Result result = launch(root.resolve("picsou"), Map.of(), "log", "--help");

    assertThat(result.output()).contains("picsou log", "verify");
    assertThat(result.exitCode()).isZero();
  }

  private static void jarOf(Path classes, Path jar) {
    int exitCode =
        ToolProvider.findFirst("jar")
            .orElseThrow()
            .run(System.out, System.err, "cf", jar.toString(), "-C", classes.toString(), ".");
    assertThat(exitCode).isZero();
  }

  @Test
  void theErrorOfAJavaThatDoesNotStartIsPrinted() throws Exception {
    Result result =
        launch(
            root.resolve("picsou"), Map.of("JAVA_TOOL_OPTIONS", "-XX:+NoSuchOption"), "--version");
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.output()).contains("java does not start", "NoSuchOption");
  }

  @ParameterizedTest
  @ValueSource(strings = {"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"})
  void aCollectorInTheEnvironmentReplacesTheDefault(String variable) throws Exception {
    Map<String, String> environment = new HashMap<>(fakeJava("17"));
    environment.put(variable, "-Xss1m -XX:+UseG1GC");
    assertThat(launch(root.resolve("picsou"), environment, "--version").output())
        .contains("-Xmx1g")
        .doesNotContain("UseParallelGC");

    environment.put(variable, "-XX:+UseGCOverheadLimit");
    assertThat(launch(root.resolve("picsou"), environment, "--version").output())
        .contains("UseParallelGC");
  }

  @Test
  void oldJavaIsRejected() throws Exception {
    Result result = launch(root.resolve("picsou"), fakeJava("11.0.2"), "--version");
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.output()).contains("is Java 11").contains("17 or newer");
  }

  @Test
  void onlyNewJavaGetsTheOptionsThatOldOnesRefuse() throws Exception {
    String option = "--sun-misc-unsafe-memory-access=allow";
    assertThat(launch(root.resolve("picsou"), fakeJava("23.0.2"), "--version").output())
        .doesNotContain(option);
    assertThat(launch(root.resolve("picsou"), fakeJava("25"), "--version").output())
        .contains(option);
  }

  @Test
  void missingMavenIsNamedWhenABuildIsNeeded() throws Exception {
    Files.delete(root.resolve("tools/picsou-cli/target/class-path"));
    Path tools = Files.createDirectories(directory.resolve("tools"));
    for (String tool : new String[] {"dirname", "sed", "head", "find", "bash", "cat"}) {
      Path wrapper = tools.resolve(tool);
      Files.writeString(wrapper, "#!/bin/sh\nexec " + which(tool) + " \"$@\"\n");
      assertThat(wrapper.toFile().setExecutable(true)).isTrue();
    }
    Map<String, String> environment =
        Map.of("PATH", tools.toString(), "JAVA_HOME", System.getProperty("java.home"));
    Result result = launch(root.resolve("picsou"), environment, "--version");
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.output()).contains("there is no mvn");
  }

  @Test
  void anInterruptedDownloadOfKafkaIsRepeatedUntilItHasSucceeded() throws Exception {
    Path tools = Files.createDirectories(directory.resolve("tools"));
    Path maven = tools.resolve("mvn");
    Files.writeString(
        maven, "#!/bin/sh\nmkdir -p integration-tests/kafka-dist/target/libs\nexit $STATUS\n");
    assertThat(maven.toFile().setExecutable(true)).isTrue();
    Map<String, String> environment = new HashMap<>(fakeJava("17"));
    environment.put("PATH", tools + File.pathSeparator + System.getenv("PATH"));
    Path script = root.resolve("picsou");
    Files.writeString(
        Files.createDirectories(root.resolve("tools/picsou-lab/target")).resolve("class-path"), "");

    environment.put("STATUS", "130");
    assertThat(launch(script, environment, "shim", "brokers").exitCode()).isEqualTo(1);

    environment.put("STATUS", "0");
    assertThat(launch(script, environment, "shim", "brokers").output()).contains("fetching");
    assertThat(launch(script, environment, "shim", "brokers").output())
        .doesNotContain("fetching")
        .contains("shim brokers");
  }

  private static Path which(String tool) {
    for (String place : System.getenv("PATH").split(File.pathSeparator, -1)) {
      if (Files.isExecutable(Path.of(place, tool))) {
        return Path.of(place, tool);
      }
    }
    throw new AssertionError("there is no " + tool);
  }
}
