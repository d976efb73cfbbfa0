package io.picsou.it.connectors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.it.fixtures.ConnectProcess;
import io.picsou.it.fixtures.KafkaProcess;
import io.picsou.it.fixtures.TestFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replicates the example state machine of docs/own-state-machine.md over a link. */
@Tag("slow")
@Tag("ci")
class OwnStateMachineIT {
  private static final Path WORK = TestFiles.workDirectory(OwnStateMachineIT.class);

  @Test
  void replicatesInAConnectWorker() throws IOException {
    Path work = Files.createDirectories(WORK.resolve("connect"));
    Path plugins = work.resolve("plugins");
    TestFiles.unpack(TestFiles.sourceArchive(), plugins);
    TestFiles.unpack(TestFiles.sinkArchive(), plugins);
    LedgerExample example = new LedgerExample(work, install(plugins, null));
    install(plugins, example.jar());
    example.transfer(1000);
    try (KafkaProcess kafka = KafkaProcess.shared();
        ConnectProcess worker = ConnectProcess.start(work, "own", kafka.bootstrap(), plugins)) {
      kafka.createTopic("a", 1);
      kafka.createTopic("b", 1);
      for (Map<String, String> connector : example.connectors()) {
        worker.rest().put(connector.get("name"), connector);
      }
      awaitCopy(example);

      worker.kill();
      example.transfer(500);
      worker.restart();
      awaitCopy(example);
    }
  }

  /** Copies the jar, unless it is null, into each plugin's lib directory. Returns one of them. */
  private static Path install(Path plugins, Path jar) throws IOException {
    Path last = null;
    try (DirectoryStream<Path> directories = Files.newDirectoryStream(plugins)) {
      for (Path directory : directories) {
        last = directory.resolve("lib");
        if (jar != null) {
          Files.copy(jar, last.resolve(jar.getFileName()));
        }
      }
    }
    return last;
  }

  private static void awaitCopy(LedgerExample example) {
    await()
        .atMost(Duration.ofSeconds(120))
        .untilAsserted(
            () -> assertThat(example.copy()).exists().hasSameBinaryContentAs(example.source()));
  }

  @Test
  void replicatesWithPicsouRun() throws Exception {
    Path work = Files.createDirectories(WORK.resolve("run"));
    Path lib = Files.createDirectories(work.resolve("lib"));
    Files.copy(Path.of("..", "picsou"), work.resolve("picsou"));
    for (String jar : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      if (jar.endsWith(".jar")) {
        Files.createSymbolicLink(lib.resolve(Path.of(jar).getFileName()), Path.of(jar));
      }
    }
    LedgerExample example = new LedgerExample(work, lib);
    List<String> files = new ArrayList<>();
    for (Map<String, String> connector : example.connectors()) {
      Properties properties = new Properties();
      properties.putAll(connector);
      Path file = work.resolve(connector.get("name") + ".properties");
      TestFiles.write(file, properties);
      files.add(file.toString());
    }

    for (int round = 0; round < 2; round++) {
      example.transfer(1000);
      run(work, example.jar(), files);
      assertThat(example.copy()).hasSameBinaryContentAs(example.source());
    }
  }

  private static void run(Path work, Path jar, List<String> files)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("bash", "./picsou", "run"));
    command.addAll(files);
    command.add("--until-idle=5");
    ProcessBuilder picsou =
        new ProcessBuilder(command)
            .directory(work.toFile())
            .redirectErrorStream(true)
            .redirectOutput(work.resolve("output.txt").toFile());
    picsou.environment().put("PICSOU_CLASS_PATH", jar.toString());
    Process process = picsou.start();
    try {
      assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
      assertThat(process.exitValue()).as(Files.readString(work.resolve("output.txt"))).isZero();
    } finally {
      process.destroyForcibly();
    }
  }
}
