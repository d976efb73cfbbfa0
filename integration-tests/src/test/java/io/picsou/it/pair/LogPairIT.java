package io.picsou.it.pair;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.common.local.LocalPorts;
import io.picsou.it.fixtures.ConnectProcess;
import io.picsou.it.fixtures.KafkaProcess;
import io.picsou.it.fixtures.TestFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows docs/guides/log-pair.md with a rotated log, between two Connect clusters. */
@Tag("slow")
@Tag("ci")
class LogPairIT {
  private static final Path WORK = TestFiles.workDirectory(LogPairIT.class);
  private static final Path PAIR = WORK.resolve("pair.properties");

  @Test
  void aLinkIsStartedVerifiedMovedRemovedAndStartedAgain() throws IOException {
    Path plugins = WORK.resolve("plugins");
    TestFiles.unpack(TestFiles.sourceArchive(), plugins);
    TestFiles.unpack(TestFiles.sinkArchive(), plugins);
    try (KafkaProcess kafka = KafkaProcess.start(WORK.resolve("kafka"));
        ConnectProcess a = ConnectProcess.start(WORK, "a", kafka.bootstrap(), plugins);
        ConnectProcess b = ConnectProcess.start(WORK, "b", kafka.bootstrap(), plugins)) {
      Files.write(
          PAIR,
          List.of(
              "a.workers=" + a.address(),
              "a.log.path=" + WORK.resolve("a-{replica}.txt"),
              "a.file.rotated.pattern=" + WORK.resolve("a-{replica}.txt*"),
              "a.file.rotated.names={file}.{up:1}",
              "b.workers=" + b.address(),
              "b.copy.path=" + WORK.resolve("b-{replica}.txt"),
              "rsm.replicas=3"));
      setPorts("b.picsou.receiving.places");
      append(1, 1_000);
      connect(0, "check");
      assertThat(connect(1, "status")).contains("not registered");
      assertThat(connect(0, "start")).contains("which has 1,000 lines");

      rotateAndDeleteTheOldestFiles();
      setPorts("b.picsou.receiving.places");
      append(3_001, 4_000);
      assertThat(connect(0, "start")).contains("which has 4,000 lines");
      assertThat(connect(0, "verify"))
          .contains("Copy 2 equals the log in lines 1001 to 4000.", "lines 1 to 1000 (not in");

      try (RandomAccessFile copy = new RandomAccessFile(WORK.resolve("b-1.txt").toFile(), "rw")) {
        copy.seek(2_499L * "line 0000\n".length());
        copy.write('X');
      }
      assertThat(connect(1, "verify")).contains("Copy 1 differs from the log at line 2500.");

      Files.writeString(WORK.resolve("a-2.txt"), "extra\n", APPEND);
      append(4_001, 5_000);
      eventually(() -> assertThat(connect(1, "status")).contains("The log of sender 2"));
      assertThat(connect(2, "failover", "b")).contains("Log files have no failover");

      assertThat(connect(0, "stop", "--remove")).contains("-sent", "-received", "b-{replica}.txt");
      Files.writeString(
          PAIR, "b.copy.path=%s%nrsm.replicas=1%n".formatted(WORK.resolve("second.txt")), APPEND);
      assertThat(connect(0, "start")).contains("which has 4,000 lines");
      assertThat(connect(0, "verify")).contains("Copy 0 equals the log in lines 1 to 4000.");

      connect(0, "stop");
      leaveACompressedBacklog();
      assertThat(connect(0, "start")).contains("is up to date", "which has 2,005,000 lines");
    }
  }

  /** The stored files are small, although they hold two million lines. */
  private static void leaveACompressedBacklog() throws IOException {
    Files.move(WORK.resolve("a-0.txt"), WORK.resolve("a-0.txt.3"));
    for (int file = 4; file <= 5; file++) {
      Path archive = WORK.resolve("a-0.txt." + file + ".gz");
      try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(archive))) {
        out.write(("file " + file + "\n").repeat(1_000_000).getBytes(UTF_8));
      }
    }
    append(5_001, 6_000);
  }

  private static void rotateAndDeleteTheOldestFiles() throws IOException {
    for (int round = 1; round <= 2; round++) {
      for (int replica = 0; replica < 3; replica++) {
        Path log = WORK.resolve("a-" + replica + ".txt");
        Files.move(log, log.resolveSibling(log.getFileName() + "." + round));
      }
      append(round * 1_000 + 1, round * 1_000 + 1_000);
    }
    eventually(() -> assertThat(connect(0, "status")).contains("which has 3,000 lines"));
    for (int replica = 0; replica < 3; replica++) {
      Files.delete(WORK.resolve("a-" + replica + ".txt.1"));
    }
  }

  /** The last value of a setting counts. */
  private static void setPorts(String setting) throws IOException {
    int first = LocalPorts.range(3);
    Files.writeString(PAIR, "%s=localhost:%s-%s%n".formatted(setting, first, first + 2), APPEND);
  }

  private static void append(int first, int last) throws IOException {
    List<String> lines =
        IntStream.rangeClosed(first, last)
            .mapToObj(number -> "line " + Integer.toString(10_000 + number).substring(1))
            .toList();
    for (int replica = 0; replica < 3; replica++) {
      Files.write(WORK.resolve("a-" + replica + ".txt"), lines, CREATE, APPEND);
    }
  }

  private static void eventually(Runnable assertion) {
    await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(assertion::run);
  }

  private static String connect(int exitCode, String command, String... arguments) {
    return PairFixture.connect(PAIR, exitCode, command, arguments);
  }
}
