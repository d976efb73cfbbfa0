package io.picsou.connect.source.resilientdb;

import static io.picsou.connect.source.resilientdb.Recording.expected;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads the log files of real replicas of release 1.12. */
class RecordedLogsTest {
  private static final String BEFORE = "1.12/recreated/before";
  private static final String AFTER = "1.12/recreated/after";
  private static final String RESTART = "1.12/backup-restart";

  @TempDir private Path directory;
  private final Recording recording = new Recording();

  @AfterEach
  void stop() {
    recording.close();
  }

  private static Path log(String scenario, int replica) {
    return Recording.path(scenario + "/replica-" + replica);
  }

  private void open(Path log, Path... peers) {
    recording.open(
        Map.of(
            "resilientdb.source", "log",
            "resilientdb.log.path", log.toString(),
            "resilientdb.replicas", "4",
            "resilientdb.peer.log.paths",
                Stream.of(peers).map(Path::toString).collect(Collectors.joining(",")),
            "resilientdb.poll.interval.ms", "1",
            "resilientdb.stall.timeout.ms", "1"));
  }

  private static List<Path> files(Path log) throws IOException {
    try (Stream<Path> files = Files.list(log)) {
      return files.sorted().toList();
    }
  }

  private Path copy(Path log, String name) throws IOException {
    Path copy = Files.createDirectories(directory.resolve(name));
    for (Path file : files(log)) {
      Files.copy(file, copy.resolve(file.getFileName()));
    }
    return copy;
  }

  @ParameterizedTest
  @CsvSource({
    "steady, 1234",
    "view-change, 234",
    "backup-restart, 123",
    "cluster-restart, 1234",
    "recreated/before, 1234",
    "recreated/after, 1234",
    "unsigned, 4"
  })
  void deliversWhatWasCommitted(String scenario, String replicas) throws Exception {
    for (int replica : replicas.chars().toArray()) {
      try (Recording each = new Recording()) {
        each.open(
            Map.of(
                "resilientdb.source", "log",
                "resilientdb.log.path", log("1.12/" + scenario, replica - '0').toString(),
                "resilientdb.replicas", "4"));
        each.assertDelivers(expected("1.12/" + scenario));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"steady, 1", "view-change, 2", "cluster-restart, 3", "unsigned, 4"})
  void resumesAfterEveryBatchFromAnOffsetWithOnlyAHash(String scenario, int replica)
      throws Exception {
    List<String> expected = expected("1.12/" + scenario);
    for (int last = 1; last <= expected.size(); last++) {
      open(log("1.12/" + scenario, replica));
      recording.readTo(last);
      recording.keepOnlyTheHash();
    }
    recording.assertDelivers(expected);
  }

  @ParameterizedTest
  @CsvSource({"view-change, 1, 2, 3, 17", "backup-restart, 4, 1, 2, 18"})
  void reportsAGapAndClosesItFromThePeersLogs(
      String name, int replica, int peer, int otherPeer, int later) throws Exception {
    String scenario = "1.12/" + name;
    open(log(scenario, replica));
    recording.assertFailsAfter(
        expected(scenario).subList(0, 7),
        "lacks batch 8, but has a later one",
        "at least 2 other replicas",
        "resilientdb.peer.log.paths",
        "batches 7 to " + later);
    recording.keepOnlyTheHash();

    // The task is restarted within the gap too.
    for (int last : new int[] {12, expected(scenario).size()}) {
      open(log(scenario, replica), log(scenario, peer), log(scenario, otherPeer));
      recording.readTo(last);
    }
    open(log(scenario, replica));
    recording.assertDelivers(expected(scenario));
  }

  @Test
  void returnsToItsOwnLogAfterAGap() throws Exception {
    Path own = copy(log("1.12/view-change", 1), "own");
    Path[] peers = {
      copy(log("1.12/view-change", 2), "two"), copy(log("1.12/view-change", 3), "three")
    };
    // The copies end within the messages of batch 19.
    for (Path peer : peers) {
      Path last = files(peer).get(3);
      Files.write(last, Arrays.copyOf(Files.readAllBytes(last), (int) Files.size(last) - 700));
    }
    open(own, peers);
    recording.assertDelivers(expected("1.12/view-change"));
  }

  /** The forged log has the real batches 1 to 7, and then signed batches of another cluster. */
  @Test
  void onePeerCannotForgeABatch() throws Exception {
    Path forged = copy(log("1.12/steady", 2), "forged");
    Files.delete(files(forged).get(0));
    Files.copy(files(log(RESTART, 2)).get(0), forged.resolve("log_1_1_7_5.log"));
    Files.copy(files(log("1.12/view-change", 2)).get(1), forged.resolve("log_2_8_11_10.log"));
    open(log(RESTART, 4), forged, log(RESTART, 1));
    recording.assertFailsAfter(
        expected(RESTART).subList(0, 7), forged + " has batch 8, but too few others agree");

    open(log(RESTART, 4), forged, log(RESTART, 1), log(RESTART, 3));
    recording.assertDelivers(expected(RESTART));
  }

  @Test
  void peersOfAnotherClusterCloseNoGap() throws Exception {
    Path missing = directory.resolve("missing");
    open(log(RESTART, 4), log("1.12/steady", 1), log("1.12/steady", 2), missing);
    recording.assertFailsAfter(
        expected(RESTART).subList(0, 7), "belongs to another history", missing + " cannot be read");
  }

  @Test
  void peersReplaceADamagedFile() throws Exception {
    Path own = copy(log(RESTART, 3), "own");
    Path file = files(own).get(1);
    Files.write(file, Arrays.copyOf(Files.readAllBytes(file), 100));
    open(own);
    recording.assertFailsAfter(
        expected(RESTART).subList(0, 7), file.toString(), "resilientdb.peer.log.paths");

    open(own, log(RESTART, 1), log(RESTART, 2));
    recording.assertDelivers(expected(RESTART));
  }

  @ParameterizedTest
  @ValueSource(strings = {"running", "restarted", "restarted with only a hash"})
  void stopsWhenTheFilesOfANewClusterReplaceTheOldOnes(String reader) throws Exception {
    Path own = copy(log(BEFORE, 2), "own");
    open(own);
    recording.assertDelivers(expected(BEFORE));
    Files.move(own, directory.resolve("old"));
    copy(log(AFTER, 2), "own");
    if (reader.endsWith("hash")) {
      recording.keepOnlyTheHash();
    }
    if (reader.startsWith("restarted")) {
      open(own);
    }
    recording.assertFailsAfter(expected(BEFORE), "a different batch 5", "was recreated");
  }

  @Test
  void stopsWhenTheNewClusterHasFewerBatches() throws Exception {
    Path own = copy(log("1.12/steady", 2), "own");
    open(own);
    recording.assertDelivers(expected("1.12/steady"));
    for (Path file : files(own)) {
      Files.delete(file);
    }
    copy(log(AFTER, 2), "own");
    recording.assertFailsAfter(expected("1.12/steady"), "a different batch 1", "was recreated");
  }

  @Test
  void stopsWhenTheFilesOfANewClusterJoinTheOldOnes() throws Exception {
    Path own = copy(log(BEFORE, 2), "own");
    open(own);
    recording.assertDelivers(expected(BEFORE));
    copy(log(AFTER, 2), "own");
    recording.assertFailsAfter(expected(BEFORE), "two different batches", "was recreated");
    open(own);
    recording.assertFailsAfter(expected(BEFORE), "two different batches", "was recreated");
  }

  @Test
  void continuesWhenTheFilesAreReplacedByCopies() throws Exception {
    Path own = copy(log("1.12/steady", 2), "own");
    Files.delete(files(own).get(3));
    open(own);
    recording.readTo(12);
    Files.move(own, directory.resolve("old"));
    copy(log("1.12/steady", 2), "own");
    recording.assertDelivers(expected("1.12/steady"));
  }
}
