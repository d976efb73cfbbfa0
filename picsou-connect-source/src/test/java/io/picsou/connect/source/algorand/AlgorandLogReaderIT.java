package io.picsou.connect.source.algorand;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.CommittedLogReader;
import io.picsou.rsm.LogPosition;
import io.picsou.rsm.RsmException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reads generated blocks from a fake node. */
class AlgorandLogReaderIT {
  private static final int LAST = 100;
  private static final Duration WAIT = Duration.ofMillis(200);

  private final MadeChain chain = MadeChain.of(1, LAST);
  private FakeAlgod node;
  private CommittedLogReader reader;
  private final List<Entry> read = new ArrayList<>();
  private LogPosition position = LogPosition.START;

  @BeforeEach
  void start() throws IOException {
    node = FakeAlgod.start(chain.answers(), LAST);
  }

  @AfterEach
  void stop() {
    reader.close();
    node.close();
  }

  private void open(String... more) {
    Map<String, String> settings = new HashMap<>(node.settings());
    for (int i = 0; i < more.length; i += 2) {
      settings.put(more[i], more[i + 1]);
    }
    reader = new AlgorandLog().open(settings, position);
  }

  private Frame readOnce() throws InterruptedException {
    Frame run = reader.read(10_000, WAIT);
    if (run != null) {
      read.addAll(run.entries());
      position = new LogPosition(run.last(), reader.marks(run.last()));
    }
    return run;
  }

  private void readTo(long last) {
    await()
        .atMost(Duration.ofSeconds(20))
        .pollInterval(Duration.ofMillis(1))
        .pollInSameThread()
        .until(() ->
            position.sequence() >= last || (readOnce() != null && position.sequence() >= last));
  }

  private void assertRead(int first, int last) {
    assertThat(read).hasSize(last - first + 1);
    for (Entry entry : read) {
      assertThat(entry.payload()).isEqualTo(chain.block((int) entry.sequence() + first - 1));
    }
  }

  private void assertFails(String... words) {
    assertThatThrownBy(() -> readTo(LAST))
        .isInstanceOf(RsmException.class)
        .hasMessageContainingAll(words);
  }

  @Test
  void readsEveryBlockWithSeveralRequestsAtOnceAndThenFollows() {
    node.moveTo(LAST - 10);
    node.holdBlocks(5, 4);
    open("algorand.catchup.requests", "4");
    readTo(LAST - 10);
    assertThat(node.busiest()).isEqualTo(4);

    for (int round = LAST - 9; round <= LAST; round++) {
      node.moveTo(round);
      readTo(round);
    }

    assertRead(1, LAST);
    assertThat(reader.outage()).isNull();
  }

  @Test
  void resumesOnTheSameChain() {
    node.moveTo(40);
    open();
    readTo(40);
    reader.close();
    node.moveTo(LAST);
    open();
    readTo(LAST);
    assertRead(1, LAST);
  }

  @Test
  void aNodeWithOtherVotesGivesTheSameEntries() {
    List<byte[]> answers = OtherVotes.of(chain.answers());
    assertThat(answers.get(LAST)).isNotEqualTo(chain.answers().get(LAST));
    node.become(FakeAlgod.GENESIS, answers);
    open();
    readTo(LAST);
    assertRead(1, LAST);
  }

  @Test
  void entriesStartAfterTheBaseRound() {
    node.deleteBelow(61);
    open("algorand.base.round", "60");
    readTo(LAST - 60);
    assertRead(61, LAST);
  }

  @Test
  void retriesTruncatedAndRefusedResponses() {
    node.cutShort(3);
    node.refuse(429, 3);
    node.refuse(500, 3);
    open();
    readTo(LAST);
    assertRead(1, LAST);
  }

  @Test
  void distinguishesAPrunedRoundFromAFutureOne() {
    open();
    readTo(LAST);
    reader.close();
    position = new LogPosition(10, Map.of());
    node.deleteBelow(50);
    open();
    assertFails("round 11", "round 100", "deleted", "Archival=true");
  }

  @Test
  void waitsForFastCatchUp() throws Exception {
    node.catchUpTo("90#LABEL");
    open();
    await()
        .atMost(Duration.ofSeconds(20))
        .pollInSameThread()
        .until(() -> readOnce() == null && reader.outage() != null);
    for (int i = 0; i < 3; i++) {
      assertThat(readOnce()).isNull();
    }
    assertThat(read).isEmpty();
    assertThat(reader.outage()).contains("catches up to 90#LABEL");

    node.catchUpTo("");
    readTo(LAST);
    assertRead(1, LAST);
  }

  @Test
  void warnsOfAStalledFollowerNode() {
    node.follow();
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    PrintStream before = System.err;
    System.setErr(new PrintStream(log, true, UTF_8));
    try {
      open();
      readTo(LAST);
      await()
          .atMost(Duration.ofSeconds(20))
          .pollInSameThread()
          .until(() -> readOnce() == null && log.toString(UTF_8).contains("its sync round"));
    } finally {
      System.setErr(before);
    }
    assertThat(log.toString(UTF_8)).contains(node.endpoint(), "paused at its sync round 7");
  }

  @Test
  void detectsRoundsSkippedByFastCatchUp() {
    node.moveTo(20);
    open();
    readTo(20);
    node.catchUpTo("90#LABEL");
    node.deleteBelow(90);
    node.moveTo(LAST);
    node.catchUpTo("");
    assertFails("deleted round 21");
  }

  @Test
  void detectsAnotherNetworkByItsGenesis() {
    node.moveTo(20);
    open();
    readTo(20);
    reader.close();
    node.become("b3RoZXI=", MadeChain.of(2, LAST).answers());
    open();
    assertFails("genesis hash b3RoZXI=", FakeAlgod.GENESIS, "rsm.id");
  }

  @Test
  void detectsAFirstBlockOfAnotherNetwork() {
    node.become("b3RoZXI=", chain.answers());
    open();
    assertFails("genesis hash " + FakeAlgod.GENESIS, "b3RoZXI=");
    assertThat(read).isEmpty();
  }

  @Test
  void detectsARecreatedNetworkWithTheSameGenesis() {
    node.moveTo(20);
    open();
    readTo(20);
    node.become(FakeAlgod.GENESIS, MadeChain.of(2, LAST).answers());
    node.moveTo(LAST);
    assertFails("Round 21", "does not follow round 20", "recreated");
  }

  /** Reads 20 rounds, and then lets the node serve a shorter chain. */
  private void replaceAfterReading(String genesis, MadeChain other, int newest) {
    node.moveTo(20);
    open();
    readTo(20);
    node.moveTo(newest);
    node.become(genesis, other.answers());
  }

  @Test
  void detectsAnotherNetworkWhileALongPollIsHeld() {
    node.waitInFull();
    replaceAfterReading("b3RoZXI=", MadeChain.of(2, 3), 3);
    assertFails("genesis hash b3RoZXI=", "rsm.id");
  }

  @Test
  void detectsAShorterNetworkWithTheSameGenesis() {
    replaceAfterReading(FakeAlgod.GENESIS, MadeChain.of(2, 3), 3);
    assertFails("Round 3 ", "not part of the chain", "recreated");
  }

  @Test
  void detectsANetworkThatWasRestoredAndHasDiverged() {
    replaceAfterReading(FakeAlgod.GENESIS, MadeChain.forked(1, 10, 15), 15);
    assertFails("Round 15 ", "not part of the chain");
  }

  @Test
  void detectsAShorterNetworkByItsFirstRoundAfterResuming() {
    position = new LogPosition(19, Map.of());
    replaceAfterReading(FakeAlgod.GENESIS, MadeChain.of(2, 3), 3);
    assertFails("Round 1 ", "not part of the chain");
  }

  @Test
  void detectsAShorterNetworkByItsTimestampsIfEarlyRoundsWerePruned() {
    position = new LogPosition(19, Map.of());
    node.deleteBelow(15);
    replaceAfterReading(FakeAlgod.GENESIS, MadeChain.of(2, 3, 1_800_000_000L), 3);
    node.deleteBelow(0);
    assertFails("Round 3 ", "not part of the chain");
  }

  @Test
  void waitsForANodeThatSynchronizesTheSameChainAgain() {
    replaceAfterReading(FakeAlgod.GENESIS, chain, 3);
    await()
        .atMost(Duration.ofSeconds(20))
        .pollInSameThread()
        .until(() -> readOnce() == null && reader.outage() != null);
    assertThat(reader.outage()).contains("has not reached round 20, which was read before");
    node.moveTo(LAST);
    readTo(LAST);
    assertRead(1, LAST);
    assertThat(reader.outage()).isNull();
  }

  /** The task fails at the block, and again after a restart. */
  private void assertRefusesRound30(
      BiConsumer<Map<String, Object>, Map<String, Object>> change, String reason) {
    List<byte[]> answers = new ArrayList<>(chain.answers());
    answers.set(30, chain.answer(30, change));
    node.become(FakeAlgod.GENESIS, answers);
    for (int start = 0; start < 2; start++) {
      open();
      assertFails("round 30", reason);
      assertRead(1, 29);
      reader.close();
    }
  }

  @Test
  void refusesABlockWithOtherTransactions() {
    assertRefusesRound30(
        (block, certificate) -> block.put("txns", List.of(Map.of("txn", Map.of("amt", 99)))),
        "other transactions than its header commits to");
  }

  @Test
  void refusesABlockWhoseCertificateWasRemoved() {
    assertRefusesRound30((block, certificate) -> certificate.remove("prop"), "empty certificate");
  }

  @Test
  void refusesABlockWithOnlySoftVotes() {
    assertRefusesRound30((block, certificate) -> certificate.put("step", 1), "votes of step 1");
  }

  @Test
  void readsANetworkThatUpgradesFromFlatCommitments() {
    MadeChain upgraded = MadeChain.upgraded(1, LAST / 2, LAST);
    node.become(FakeAlgod.GENESIS, upgraded.answers());
    open();
    readTo(LAST);
    assertThat(read).hasSize(LAST);
    for (Entry entry : read) {
      assertThat(entry.payload()).isEqualTo(upgraded.block((int) entry.sequence()));
    }
  }

  @Test
  void readsANetworkInDevelopmentMode() {
    List<byte[]> answers = new ArrayList<>();
    for (int round = 0; round <= LAST; round++) {
      answers.add(chain.answer(round, (block, cert) -> cert.keySet().retainAll(List.of("rnd"))));
    }
    node.become(FakeAlgod.GENESIS, answers);
    open();
    readTo(LAST);
    assertRead(1, LAST);
  }

  @Test
  void refusesABlockThatWasChanged() {
    List<byte[]> answers = new ArrayList<>(chain.answers());
    byte[] changed = answers.get(30).clone();
    String text = new String(changed, StandardCharsets.ISO_8859_1);
    changed[text.indexOf("made-v1")] = 'M';
    answers.set(30, changed);
    node.become(FakeAlgod.GENESIS, answers);
    open();
    assertFails("round 30", "certificate");
    assertThat(read).hasSize(29);
  }

  @Test
  void namesTheSettingWhenTheTokenIsWrong() {
    open("algorand.token", "wrong");
    assertFails("algorand.token", "Invalid API Token");
  }

  @Test
  void reportsAnUnreachableNode() {
    node.close();
    open("algorand.unreachable.timeout.ms", "100");
    assertFails(node.endpoint(), "has not answered for 100 ms", "algorand.endpoint");
    assertThat(reader.outage()).contains("does not answer");
  }

  @Test
  void closeEndsAWaitingRead() throws Exception {
    open();
    readTo(LAST);
    Thread closer = new Thread(reader::close);
    closer.start();
    long before = System.nanoTime();
    assertThat(reader.read(1, Duration.ofSeconds(30))).isNull();
    assertThat(Duration.ofNanos(System.nanoTime() - before)).isLessThan(Duration.ofSeconds(20));
    closer.join();
  }
}
