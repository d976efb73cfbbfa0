package io.picsou.it.release;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.github.dockerjava.api.model.AccessMode;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.SELContext;
import com.github.dockerjava.api.model.Volume;
import io.picsou.it.fixtures.TestFiles;
import io.picsou.testcontainers.ConnectContainer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.lifecycle.Startables;

/** Runs the file connectors of the quick start on two workers with shared storage, as users can. */
@Tag("slow")
@Tag("ci")
class FileLinkIT {
  private static final Path WORK = TestFiles.workDirectory(FileLinkIT.class);
  private static final String IMAGE =
      System.getenv().getOrDefault("KAFKA_IMAGE", ConnectContainer.IMAGE);
  private static final String JSON = "org.apache.kafka.connect.json.JsonConverter";
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final int REPLICAS = 3;

  private int lines;

  /** The line that replica 1 writes differently, or 0. */
  private int changedLine;

  @Test
  void theCopiesAreTrueAfterAWorkerIsKilledAndAReplicaChangesALineUnderWrites() throws IOException {
    // The containers may run as another user than the test.
    Files.setPosixFilePermissions(WORK, PosixFilePermissions.fromString("rwxrwxrwx"));
    try (Network network = Network.newNetwork();
        GenericContainer<?> kafka = ConnectContainer.broker(IMAGE, network);
        ConnectContainer survivor = worker(network, "0").dependsOn(kafka);
        ConnectContainer victim = worker(network, "1").dependsOn(kafka)) {
      Startables.deepStart(survivor, victim).join();
      List<String> names = new ArrayList<>();
      for (String file : List.of("1-reader", "2-sender", "3-receiver", "4-writer")) {
        names.add(survivor.rest().create(definition(file)));
      }
      names.forEach(survivor.rest()::awaitRunning);
      writeUntilAllCopiesHaveANewLine();

      victim.kill();
      writeUntilAllCopiesHaveANewLine();

      changedLine = lines + 1;
      writeUntilAllCopiesHaveANewLine();
      await()
          .atMost(TIMEOUT)
          .untilAsserted(() ->
              assertThat(WORK.resolve("worker-0.log"))
                  .content()
                  .contains("The log of sender 1 of link orders-to-b differs"));

      for (int replica = 0; replica < REPLICAS; replica++) {
        Path copy = file("b", replica);
        await()
            .atMost(TIMEOUT)
            .untilAsserted(() -> assertThat(copy).hasSameBinaryContentAs(file("a", 0)));
      }
      assertThat(WORK.resolve("worker-1.log")).content().contains("Creating task orders-");
      assertThat(names).flatMap(survivor.rest()::failures).isEmpty();
      assertThat(WORK).isDirectoryNotContaining("glob:**.misplaced");
    }
  }

  /** Describes a worker with Connect's usual converters and guarantees, but shorter timeouts. */
  private static ConnectContainer worker(Network network, String name) {
    Bind storage =
        new Bind(WORK.toString(), new Volume("/tmp/picsou"), AccessMode.rw, SELContext.shared);
    return new ConnectContainer(
            IMAGE, network, name, List.of(TestFiles.sourceArchive(), TestFiles.sinkArchive()))
        .withGroup("files")
        .withSetting("key.converter", JSON)
        .withSetting("value.converter", JSON)
        .withSetting("exactly.once.source.support", "disabled")
        .withSetting("consumer.session.timeout.ms", "10000")
        .withEnv("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1")
        .withCreateContainerCmdModifier(create -> create.getHostConfig().withBinds(storage))
        .withLogConsumer(
            frame -> append(WORK.resolve("worker-" + name + ".log"), frame.getUtf8String()));
  }

  /**
   * Returns a shipped file, with the addresses and the secret that the quick start prescribes for
   * several hosts. The test reads the copies as another user.
   */
  private static String definition(String file) throws IOException {
    return Files.readString(TestFiles.examples().resolve("quick-start/file/" + file + ".json"))
        .replace(
            "\"picsou.link.id\"", "\"picsou.secret\": \"${env:PICSOU_SECRET}\", \"picsou.link.id\"")
        .replace(
            "\"file.format\"",
            file.equals("4-writer")
                ? "\"file.permissions\": \"644\", \"file.format\""
                : "\"file.format\"")
        .replace("listen\": \"127.0.0.1", "listen\": \"0.0.0.0")
        .replace("127.0.0.1:7100-7109", "worker-0:7100-7109,worker-1:7100-7109");
  }

  /** The last lines are still on their way when this returns. */
  private void writeUntilAllCopiesHaveANewLine() {
    long before = file("a", 0).toFile().length();
    await()
        .atMost(TIMEOUT)
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(5))
        .until(() -> {
          String line = "order " + ++lines + "\n";
          for (int replica = 0; replica < REPLICAS; replica++) {
            boolean differs = replica == 1 && lines == changedLine;
            append(file("a", replica), differs ? line.replace("order", "error") : line);
          }
          return IntStream.range(0, REPLICAS)
              .allMatch(replica -> file("b", replica).toFile().length() > before);
        });
  }

  private static Path file(String side, int replica) {
    return WORK.resolve(side + "-" + replica + ".txt");
  }

  private static void append(Path file, String text) {
    try {
      Files.writeString(file, text, CREATE, APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
