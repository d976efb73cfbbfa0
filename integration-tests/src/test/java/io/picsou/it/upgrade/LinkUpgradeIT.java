package io.picsou.it.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.picsou.cli.PicsouProcess;
import io.picsou.common.local.LocalPorts;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.it.fixtures.TestFiles;
import io.picsou.rsm.file.FileLogAppender;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A link of {@code picsou run} processes, with the {@link PreviousRelease} and the current one on
 * both sides. The replicas a0, a1 and so on send, and b0, b1 and so on receive.
 */
@Tag("slow")
@Tag("ci")
class LinkUpgradeIT {
  private static final Path WORK = TestFiles.workDirectory(LinkUpgradeIT.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int ENTRIES_PER_STEP = 500;
  private static final List<Integer> SIZES = List.of(50, 50, 50, 200, 1_800, 1_800, 9_000, 100_000);

  private final Map<String, PicsouProcess> running = new TreeMap<>();
  private final Random random = new Random(1);
  private int replicas;
  private List<Integer> ports;
  private Path work;
  private long sequence;

  @AfterEach
  void endProcesses() {
    running.values().forEach(PicsouProcess::close);
  }

  /** Four replicas on each side tolerate a Byzantine one, so their digests must agree too. */
  @ParameterizedTest(name = "{0} replicas")
  @ValueSource(ints = {3, 4})
  void mixedReleasesDeliverIdenticalLogsThroughCrashesAndARollingUpgrade(int size)
      throws Exception {
    replicas = size;
    ports = LocalPorts.next(size);
    work = Files.createDirectory(WORK.resolve(size + "-replicas"));
    PreviousRelease previous = PreviousRelease.get(work);
    List<String> old = List.of("b0", "a0", "b2", "a2");
    append();
    for (String replica : old) {
      running.put(replica, previous.start(work, command(replica)));
    }
    for (String replica : List.of("b1", "a1", "b3", "a3").subList(0, 2 * size - old.size())) {
      running.put(replica, PicsouProcess.start(work, command(replica)));
    }
    awaitIdenticalLogs("mixed releases");

    // Each side keeps replicas of both releases, so every quorum needs both.
    List<String> crashed = List.of("a0", "b2");
    for (String replica : crashed) {
      running.get(replica).close();
      running.remove(replica).awaitEnd(TIMEOUT);
    }
    append();
    awaitIdenticalLogs("a sender and a receiver are down");
    for (String replica : crashed) {
      running.put(replica, previous.start(work, command(replica)));
    }
    awaitIdenticalLogs("both have returned");

    for (String replica : old) {
      append();
      running.get(replica).stop();
      running.put(replica, PicsouProcess.start(work, command(replica)));
      awaitIdenticalLogs(replica + " is upgraded");
    }
    append();
    awaitIdenticalLogs("all are upgraded");

    // The downgrade of docs/upgrading.md removes the running checksums from the offsets.
    for (String replica : List.of("a1", "b1")) {
      running.get(replica).stop();
      Path offsets = work.resolve(replica + ".offsets");
      JsonNode stored = new ObjectMapper().readTree(offsets.toFile());
      assertThat(stored.findParents("sum")).isNotEmpty();
      stored.findParents("sum").forEach(offset -> ((ObjectNode) offset).remove("sum"));
      Files.writeString(offsets, stored.toString());
      running.put(replica, previous.start(work, command(replica)));
    }
    append();
    awaitIdenticalLogs("the previous release resumes from the current one's offsets");
  }

  private void append() {
    List<Entry> entries = new ArrayList<>();
    for (int i = 0; i < ENTRIES_PER_STEP; i++) {
      entries.add(Entry.of(++sequence, compressible(SIZES.get(random.nextInt(SIZES.size())))));
    }
    for (int i = 0; i < replicas; i++) {
      try (FileLogAppender appender = FileLogAppender.open(log("a" + i))) {
        appender.append(Frame.of(entries));
        appender.force();
      }
    }
  }

  private byte[] compressible(int bytes) {
    StringBuilder text = new StringBuilder();
    while (text.length() < bytes) {
      text.append("status=Running pod=").append(random.nextInt(1_000)).append(' ');
    }
    return text.substring(0, bytes).getBytes(UTF_8);
  }

  /** Also waits for each sender's commit, because the link would hide one that does not work. */
  private void awaitIdenticalLogs(String step) throws IOException {
    Path source = log("a0");
    for (Map.Entry<String, PicsouProcess> each : running.entrySet()) {
      String replica = each.getKey();
      String what = step + ": " + replica + " has committed entry " + sequence;
      each.getValue().awaitThat(what, TIMEOUT, () -> hasCommittedAll(replica));
      assertThat(Files.mismatch(source, log(replica))).as(what).isEqualTo(-1L);
    }
  }

  private boolean hasCommittedAll(String replica) throws IOException {
    Path offsets = work.resolve(replica + ".offsets");
    return Files.exists(offsets)
        && new ObjectMapper()
            .readTree(offsets.toFile())
            .findValuesAsText("seq")
            .contains(Long.toString(sequence));
  }

  private Path log(String replica) {
    return work.resolve(replica + ".log");
  }

  /** Writes the connectors of a replica, and returns the command that runs them. */
  private List<String> command(String replica) throws IOException {
    String receivers =
        IntStream.range(0, replicas)
            .mapToObj(i -> i + "@127.0.0.1:" + ports.get(i))
            .collect(joining(","));
    List<String> link =
        List.of(
            "picsou.link.id=a-to-b",
            "picsou.replica.id=" + replica.substring(1),
            "picsou.sending.cluster=a",
            "picsou.sending.replicas="
                + IntStream.range(0, replicas).mapToObj(Integer::toString).collect(joining(",")),
            "picsou.sending.r=" + (replicas - 1) / 3,
            "picsou.receiving.r=" + (replicas - 1) / 3,
            "picsou.receiving.cluster=b",
            "picsou.receiving.replicas=" + receivers);
    String file = "file.path=" + replica + ".log";
    List<String> command =
        new ArrayList<>(List.of("run", "--until-failure", "--offsets=" + replica + ".offsets"));
    if (replica.startsWith("a")) {
      command.add(connector(replica, "source.FileSource", List.of(file, "rsm.id=a")));
      command.add(connector(replica, "sink.PicsouSink", link));
    } else {
      command.add(connector(replica, "source.PicsouSource", link));
      command.add(connector(replica, "sink.FileSink", List.of(file)));
    }
    return command;
  }

  private String connector(String replica, String type, List<String> settings) throws IOException {
    String name = replica + "-" + type;
    List<String> lines = new ArrayList<>(settings);
    lines.add("name=" + name);
    lines.add("connector.class=io.picsou.connect." + type + "Connector");
    lines.add(type.startsWith("source") ? "topic=log" : "topics=log");
    return Files.write(work.resolve(name + ".properties"), lines).getFileName().toString();
  }
}
