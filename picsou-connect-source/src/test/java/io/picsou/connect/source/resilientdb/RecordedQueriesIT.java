package io.picsou.connect.source.resilientdb;

import static io.picsou.connect.source.resilientdb.Recording.expected;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.util.Arrays;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Queries a fake replica that has the batches of real replicas of releases 1.7 and 1.11. */
class RecordedQueriesIT {
  private final Recording recording = new Recording();
  private FakeReplica replica;

  @BeforeEach
  void start() throws IOException {
    replica = FakeReplica.start();
  }

  @AfterEach
  void stop() throws IOException {
    recording.close();
    replica.close();
  }

  private static byte[] file(String scenario, String name) throws IOException {
    return Files.readAllBytes(Recording.path(scenario).resolve(name));
  }

  private void become(String scenario, int number) throws IOException {
    byte[] answer = file(scenario, "replica-" + number + "-from-1.answer");
    replica.become(RequestMessage.answer(Arrays.copyOfRange(answer, Long.BYTES, answer.length)));
    if (scenario.startsWith("1.7")) {
      replica.omitHashes();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "1.7/steady, 2, 1",
    "1.11/steady, 2, 1",
    "1.11/steady, 2, 19",
    "1.11/view-change, 2, 1",
    "1.11/backup-restart, 2, 1",
    "1.11/backup-restart, 4, 1",
    "1.11/cluster-restart/before, 2, 1",
    "1.11/cluster-restart/after, 2, 1",
    "1.11/cluster-restart/after, 2, 8",
    "1.11/recreated/before, 2, 1",
    "1.11/recreated/after, 2, 1",
    "1.11/recreated/after, 2, 6"
  })
  void theFakeAnswersAsTheRealReplicaDid(String scenario, int number, int from) throws Exception {
    become(scenario, number);
    byte[] request = file(scenario, "from-" + from + ".request");
    assertThat(MadeBatches.framed(RequestMessage.query(from, from + 255L))).isEqualTo(request);
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), replica.port())) {
      socket.setSoTimeout(20_000);
      socket.getOutputStream().write(request);
      assertThat(socket.getInputStream().readAllBytes())
          .isEqualTo(file(scenario, "replica-%s-from-%s.answer".formatted(number, from)));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "1.7/steady",
    "1.11/steady",
    "1.11/view-change",
    "1.11/backup-restart",
    "1.11/cluster-restart/after",
    "1.11/recreated/after"
  })
  void deliversWhatWasCommitted(String scenario) throws Exception {
    become(scenario, 2);
    recording.open(replica.settings());
    recording.readTo(2);
    recording.keepOnlyTheHash();
    recording.open(replica.settings());
    recording.assertDelivers(expected(scenario));
  }

  @Test
  void waitsForARestartedBackup() throws Exception {
    become("1.11/backup-restart", 4);
    recording.open(replica.settings());
    recording.assertDelivers(expected("1.11/backup-restart").subList(0, 15));
    become("1.11/backup-restart", 2);
    recording.assertDelivers(expected("1.11/backup-restart"));
  }

  @ParameterizedTest
  @CsvSource({"1.11/cluster-restart", "1.11/recreated"})
  void stopsWhenTheClusterNumbersFromOneAgain(String scenario) throws Exception {
    become(scenario + "/before", 2);
    recording.open(replica.settings());
    recording.assertDelivers(expected(scenario + "/before"));
    become(scenario + "/after", 2);
    recording.assertFailsAfter(expected(scenario + "/before"), "was recreated", "rsm.id");
    recording.open(replica.settings());
    recording.assertFailsAfter(expected(scenario + "/before"), "was recreated", "rsm.id");
  }
}
