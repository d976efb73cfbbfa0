package io.picsou.it.connectors;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.common.local.LocalPorts;
import io.picsou.testkit.Host;
import io.picsou.testkit.Jvm;
import io.picsou.testkit.ServerProcess;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Replicates 1 GB of JSON Lines to three receivers while it is written, and kills both sides. */
@Tag("slow")
class GrowingTextFileIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final int ROUNDS = 8;
  private static final long ROUND_BYTES = (1L << 30) / ROUNDS;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  private final List<Integer> ports = LocalPorts.next(3);
  private final Map<String, ServerProcess> processes = new TreeMap<>();
  private final Random random = new Random(1);

  @AfterEach
  void killProcesses() {
    processes.values().forEach(ServerProcess::close);
  }

  @Test
  void arrivesByteForByte() throws Exception {
    List<String> names = List.of("a", "b0", "b1", "b2");
    for (String name : names) {
      restart(name);
    }
    for (int round = 0; round < ROUNDS; round++) {
      append(ROUND_BYTES);
      awaitBytes("b0", round * ROUND_BYTES + ROUND_BYTES / 2);
      restart(names.get(round % names.size()));
    }
    awaitCopies();

    processes.get("b2").close();
    append(1 << 20);
    awaitBytes("b0", Files.size(text("a")));
    for (String name : names) {
      restart(name);
    }
    append(1000);
    awaitCopies();
    for (String name : names) {
      Path io = Path.of("/proc/" + processes.get(name).pid(), "io");
      long bytesRead = Long.parseLong(Files.readAllLines(io).get(0).replace("rchar: ", ""));
      System.out.println(name + " has read " + bytesRead + " bytes since its restart");
      assertThat(bytesRead).isBetween(1L << 20, ROUND_BYTES);
      assertThat(Files.mismatch(text("a"), text(name))).isEqualTo(-1);
    }
  }

  private Path text(String name) {
    return directory.resolve(name + ".jsonl");
  }

  private void append(long bytes) throws IOException {
    try (Writer out = Files.newBufferedWriter(text("a"), CREATE, APPEND)) {
      for (long left = bytes; left > 0; ) {
        String line =
            "{\"id\":"
                + random.nextLong()
                + ",\"text\":\""
                + "x".repeat(random.nextInt(600))
                + "\"}\n";
        out.write(line);
        left -= line.length();
      }
    }
  }

  private void awaitCopies() throws Exception {
    for (String name : List.of("b0", "b1", "b2")) {
      awaitBytes(name, Files.size(text("a")));
    }
  }

  private void awaitBytes(String name, long bytes) throws Exception {
    processes
        .get(name)
        .await(
            TIMEOUT,
            () -> {
              processes.get("a").requireAlive();
              return text(name).toFile().length() >= bytes;
            });
  }

  /** Kills and starts the process with all three senders, or that of one receiver. */
  private void restart(String name) throws IOException {
    List<String> arguments =
        new ArrayList<>(
            List.of("run", "--until-failure", "--offsets=" + directory.resolve(name + ".offsets")));
    String file = "file.format=lines\nfile.path=" + text(name);
    for (int i = 0; i < 3; i++) {
      String link =
          String.join(
              "\n",
              "picsou.link.id=text",
              "picsou.replica.id=" + i,
              "picsou.sending.cluster=a",
              "picsou.sending.replicas=0,1,2",
              "picsou.receiving.cluster=b",
              "picsou.receiving.replicas=0@127.0.0.1:%s,1@127.0.0.1:%s,2@127.0.0.1:%s"
                  .formatted(ports.get(0), ports.get(1), ports.get(2)));
      if (name.equals("a")) {
        arguments.add(connector("FileSource", i, "rsm.id=a\ntopic=a" + i, file));
        arguments.add(connector("PicsouSink", i, "topics=a" + i, link));
      } else if (name.equals("b" + i)) {
        arguments.add(connector("PicsouSource", i, "topic=b", link));
        arguments.add(connector("FileSink", i, "topics=b", file));
      }
    }
    ServerProcess process =
        processes.computeIfAbsent(
            name,
            each -> new ServerProcess(name, Host.loopback(name), directory.resolve(name + ".txt")));
    process.close();
    Jvm jvm =
        new Jvm(
            System.getProperty("java.class.path"),
            List.of("-Xmx512m", "-XX:+UseParallelGC", "-XX:TieredStopAtLevel=1"));
    process.start(jvm.command("io.picsou.cli.Picsou", arguments));
  }

  private String connector(String type, int replica, String topic, String settings)
      throws IOException {
    List<String> lines =
        List.of("name=" + type + replica, "connector.class=" + type, topic, settings);
    return Files.write(directory.resolve(type + replica), lines).toString();
  }
}
