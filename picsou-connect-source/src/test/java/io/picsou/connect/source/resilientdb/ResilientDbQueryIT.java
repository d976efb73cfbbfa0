package io.picsou.connect.source.resilientdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.CommittedLogReader;
import io.picsou.rsm.LogPosition;
import io.picsou.rsm.RsmException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Queries a fake replica of release 1.11. */
class ResilientDbQueryIT {
  private static final int SEED = 1;
  private static final Duration WAIT = Duration.ofMillis(100);

  private final List<ByteBuffer> read = new ArrayList<>();
  private LogPosition position = LogPosition.START;
  private FakeReplica replica;
  private CommittedLogReader reader;

  @BeforeEach
  void start() throws IOException {
    replica = FakeReplica.start();
  }

  @AfterEach
  void stop() throws IOException {
    reader.close();
    replica.close();
  }

  private void open(String... more) {
    Map<String, String> settings = new HashMap<>(replica.settings());
    for (int i = 0; i < more.length; i += 2) {
      settings.put(more[i], more[i + 1]);
    }
    reader = new ResilientDbLog().open(settings, position);
  }

  /** Reads until so many batches have come. */
  private void readTo(int last) {
    await()
        .atMost(Duration.ofSeconds(20))
        .pollInterval(Duration.ofMillis(1))
        .pollInSameThread()
        .until(() -> read.size() >= last || (readOnce() && read.size() >= last));
  }

  private boolean readOnce() throws InterruptedException {
    Frame run = reader.read(50_000, WAIT);
    if (run == null) {
      return false;
    }
    for (Entry entry : run.entries()) {
      read.add(ByteBuffer.wrap(entry.payload()));
      assertThat(entry.sequence()).isEqualTo(read.size());
    }
    position = new LogPosition(run.last(), reader.marks(run.last()));
    return true;
  }

  private void assertRead(int last) {
    assertThat(read).isEqualTo(MadeBatches.payloads(SEED, last));
  }

  @Test
  void readsWhatIsExecutedAndFollows() throws Exception {
    replica.execute(SEED, 1, 1000);
    replica.cutShort(3);
    open();
    readTo(1000);
    assertRead(1000);
    assertThat(replica.largestRange()).as("256 new batches and the anchor").isBetween(257L, 258L);

    replica.execute(SEED, 1001, 1010);
    readTo(1010);
    assertRead(1010);
  }

  @Test
  void waitsForARestartedReplicaToRecover() throws Exception {
    replica.execute(SEED, 1, 55);
    open();
    readTo(55);
    reader.close();

    replica.restart();
    open("resilientdb.stall.timeout.ms", "1");
    assertThat(readOnce()).isFalse();
    replica.execute(SEED, 1, 60);
    readTo(60);
    assertRead(60);
  }

  @Test
  void detectsARecreatedCluster() throws Exception {
    replica.execute(SEED, 1, 55);
    open();
    readTo(55);
    reader.close();

    replica.restart();
    replica.execute(SEED + 1, 1, 70);
    open();
    assertThatThrownBy(() -> readTo(56))
        .isInstanceOf(RsmException.class)
        .hasMessageContainingAll("a different batch 55", "was recreated", "rsm.id");
  }

  /** Batch 50 is a no-op, which has the same hash in both clusters. */
  @ParameterizedTest
  @CsvSource({
    "55, 70, false",
    "55, 55, false",
    "55, 2, false",
    "55, 2, true",
    "50, 70, false",
    "50, 70, true"
  })
  void detectsARecreatedClusterOfAnyLength(int before, int after, boolean restartReader) {
    replica.execute(SEED, 1, before);
    open();
    readTo(before);
    replica.become(MadeBatches.of(SEED + 1, after));
    if (restartReader) {
      reader.close();
      open();
    }
    assertThatThrownBy(() -> readTo(before + 1)).hasMessageContaining("was recreated");
    assertRead(before);
  }

  @Test
  void detectsAClusterThatHasLostItsLastBatches() {
    replica.execute(SEED, 1, 50);
    open();
    readTo(50);
    reader.close();
    replica.execute(SEED + 1, 45, 60);
    open();
    assertThatThrownBy(() -> readTo(51)).hasMessageContaining("a different batch 49");
  }

  @Test
  void waitsWhileARunningReplicaRecovers() throws Exception {
    replica.execute(SEED, 1, 55);
    open("resilientdb.stall.timeout.ms", "1", "resilientdb.query.max.entries", "1");
    readTo(55);
    replica.become(MadeBatches.of(SEED, 20));
    await().pollInSameThread().until(() -> !readOnce() && reader.outage() != null);
    assertThat(reader.outage()).contains("lacks batch 55, which was read before");
    replica.execute(SEED, 21, 60);
    readTo(60);
    assertRead(60);
    assertThat(reader.outage()).isNull();
  }

  /** Earlier releases stored only the hash of the last batch, and operators may omit even that. */
  @ParameterizedTest
  @CsvSource({"55, true", "50, true", "55, false"})
  void resumesFromAnOffsetWithFewerFields(int last, boolean withHash) throws Exception {
    replica.execute(SEED, 1, last);
    read.addAll(MadeBatches.payloads(SEED, last));
    byte[] hash = MadeBatches.of(SEED, last).get(last - 1).hash();
    String text = Base64.getEncoder().encodeToString(hash);
    position = new LogPosition(last, withHash ? Map.of("hash", text) : Map.of());
    open();
    assertThat(readOnce()).isFalse();
    replica.become(MadeBatches.of(SEED + 1, 70));
    assertThatThrownBy(() -> readTo(70)).hasMessageContaining("was recreated");
    reader.close();

    replica.become(MadeBatches.of(SEED, 70));
    open();
    readTo(70);
    assertRead(70);
    assertThat(position.marks()).containsOnlyKeys("hash", "first_batch", "last_batch");
  }

  @Test
  void followsAndRecognizesAClusterAfterALargeBatch() throws Exception {
    byte[] large = new byte[100_000];
    replica.execute(List.of(CommittedBatch.of(1, large)));
    open();
    readTo(1);
    assertThat(readOnce()).isFalse();
    replica.execute(List.of(CommittedBatch.of(2, large)));
    readTo(2);
    assertThat(readOnce()).isFalse();
    replica.become(MadeBatches.of(SEED, 2));
    assertThatThrownBy(() -> readTo(3)).hasMessageContaining("a different batch 2");
  }

  @Test
  void readsAndRecognizesAClusterThatSendsNoHashes() {
    replica.omitHashes();
    replica.execute(SEED, 1, 25);
    open();
    readTo(25);
    assertRead(25);
    replica.become(MadeBatches.of(SEED + 1, 30));
    assertThatThrownBy(() -> readTo(26)).hasMessageContaining("a different batch 25");
  }

  @Test
  void deliversNothingFromAResponseWithSeveralMessagesForOneBatch() {
    replica.execute(SEED, 1, 1);
    replica.misplace(2, MadeBatches.of(SEED, 1).get(0));
    open();
    assertThatThrownBy(() -> readTo(1)).hasMessageContainingAll("1.12", "resilientdb.source=log");
    assertThat(read).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"22, 30", "26, 26", "100, 200"})
  void detectsAGap(int first, int last) throws Exception {
    replica.execute(SEED, 1, 20);
    replica.execute(SEED, first, last);
    open("resilientdb.stall.timeout.ms", "20");
    assertThatThrownBy(() -> readTo(21))
        .hasMessageContaining("lacks batch 21, but has a later one");
    assertRead(20);
  }

  @Test
  void refusesABatchThatWasChanged() {
    List<CommittedBatch> batches = MadeBatches.of(SEED, 5);
    byte[] changed = batches.get(3).data().clone();
    changed[0]++;
    batches.set(3, new CommittedBatch(4, changed, batches.get(3).hash()));
    replica.execute(batches);
    open();
    assertThatThrownBy(() -> readTo(5)).hasMessageContaining("wrong batch 4");
    assertRead(3);
  }

  @Test
  void reportsAnUnreachableReplica() throws Exception {
    replica.close();
    open("resilientdb.unreachable.timeout.ms", "50");
    assertThatThrownBy(() -> readTo(1))
        .isInstanceOf(RsmException.class)
        .hasMessageContaining("could not be read for 50 ms");
    assertThat(reader.outage()).contains("cannot be read");
  }
}
