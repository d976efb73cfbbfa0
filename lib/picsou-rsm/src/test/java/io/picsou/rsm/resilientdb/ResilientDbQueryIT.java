package io.picsou.rsm.resilientdb;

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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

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
        .pollInSameThread()
        .until(() -> read.size() >= last || readOnce() && read.size() >= last);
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
    assertThat(replica.largestRange()).isEqualTo(256);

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

  @Test
  void detectsAGap() throws Exception {
    replica.execute(SEED, 1, 20);
    replica.execute(SEED, 22, 30);
    open("resilientdb.stall.timeout.ms", "20");
    assertThatThrownBy(() -> readTo(21))
        .hasMessageContaining("lacks batch 21, but has a later one");
    assertRead(20);
  }

  @Test
  void refusesABatchThatWasChanged() {
    List<Batch> batches = MadeBatches.of(SEED, 5);
    byte[] changed = batches.get(3).data().clone();
    changed[0]++;
    batches.set(3, new Batch(4, changed, batches.get(3).hash()));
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
