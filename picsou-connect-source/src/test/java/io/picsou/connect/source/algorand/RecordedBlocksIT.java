package io.picsou.connect.source.algorand;

import static io.picsou.connect.source.algorand.TransactionCommitmentTest.assertOnlyTheOriginalMatches;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.CommittedLogReader;
import io.picsou.rsm.LogPosition;
import io.picsou.rsm.RsmException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads blocks that were recorded from real nodes. */
@Tag("slow")
@Tag("ci")
class RecordedBlocksIT {
  private static final String SKIPPED =
      "Real Algorand blocks are not tested, because -Dpicsou.algorand=FOLDER is not set."
          + " See CONTRIBUTING.md.";

  private static List<byte[]> rounds;
  private static String genesis;

  @BeforeAll
  static void readRounds() throws IOException {
    if (System.getProperty(RecordedData.PROPERTY) == null) {
      // Maven counts skipped tests, but does not print their reasons.
      System.err.println("[WARNING] " + SKIPPED);
      return;
    }
    rounds = RecordedData.rounds();
    genesis = Base64.getEncoder().encodeToString(Block.parse(rounds.get(1)).header().genesisHash());
  }

  @BeforeEach
  void skipWithoutTheFolder() {
    assumeTrue(rounds != null, SKIPPED);
  }

  /** Starts a node that reports the genesis hash of the recorded network. */
  private static FakeAlgod serve(List<byte[]> answers) throws IOException {
    FakeAlgod node = FakeAlgod.start(answers, answers.size() - 1);
    node.become(genesis, answers);
    return node;
  }

  /** Reads a number of entries, stopping early on an error or a timeout. */
  private static List<Entry> read(CommittedLogReader reader, int count)
      throws InterruptedException {
    List<Entry> read = new ArrayList<>();
    for (int silent = 0; read.size() < count && silent < 60; ) {
      Frame run = reader.read(100_000, Duration.ofSeconds(1));
      silent = run == null ? silent + 1 : 0;
      read.addAll(run == null ? List.of() : run.entries());
    }
    return read;
  }

  @Test
  void everyRoundIsReadAsTheNodeHasIt() throws Exception {
    try (FakeAlgod one = serve(rounds);
        FakeAlgod two = serve(OtherVotes.of(rounds));
        CommittedLogReader first = new AlgorandLog().open(one.settings(), LogPosition.START);
        CommittedLogReader second = new AlgorandLog().open(two.settings(), LogPosition.START)) {
      List<Entry> entries = read(first, RecordedData.LAST);
      assertThat(entries).hasSize(RecordedData.LAST);
      for (Entry entry : entries) {
        assertThat(entry.payload())
            .isEqualTo(RecordedData.block(rounds.get((int) entry.sequence())));
      }
      assertThat(Frame.of(read(second, RecordedData.LAST)).bytes())
          .isEqualTo(Frame.of(entries).bytes());
    }
  }

  @Test
  void everyRoundMatchesOnlyItsOwnTransactions() throws IOException {
    for (byte[] answer : rounds.subList(1, rounds.size())) {
      assertOnlyTheOriginalMatches(Block.parse(answer));
    }
  }

  @Test
  void hashesAndCountsAreThoseOfTheNetwork() throws IOException {
    List<String> lines =
        new String(RecordedData.file("rounds/hashes.txt"), US_ASCII).lines().toList();
    assertThat(lines).hasSize(64);
    for (int round = 0; round < lines.size(); round++) {
      Block block = Block.parse(rounds.get(round));
      String hash = HexFormat.of().formatHex(block.hash());
      assertThat(round + " " + hash + " " + block.transactions().size())
          .isEqualTo(lines.get(round));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "block.base64",
        "stpf_block.block",
        "v2_algod_GetBlock_header.base64",
        "v2_algod_GetBlock_heartbeat.base64",
        "v2_algod_GetBlock_transaction.base64"
      })
  void blocksOfOtherConsensusVersions(String name) throws IOException {
    assertOnlyTheOriginalMatches(Block.parse(RecordedData.file("answers/" + name)));
  }

  @Test
  void aHeaderWithoutItsTransactionsDoesNotMatch() throws IOException {
    assertThat(Block.parse(RecordedData.file("answers/block-header.base64")).matchesCommitment())
        .isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"branch512_block.block", "proposer_incentives_block.block"})
  void refusesABlockThatWasEdited(String name) throws Exception {
    byte[] edited = RecordedData.file("edited/" + name);
    int round = (int) Block.parse(edited).round();
    List<byte[]> answers = new ArrayList<>();
    IntStream.rangeClosed(0, round).forEach(i -> answers.add(edited));
    assertRefused(answers, new LogPosition(round - 1, Map.of()), "certificate is for");
  }

  @Test
  void detectsBlocksOfAnotherChain() throws Exception {
    List<byte[]> answers = new ArrayList<>(rounds.subList(0, 4));
    for (int round = 4; round <= 5; round++) {
      answers.add(RecordedData.file("other-chain/00" + round + ".msgpack"));
    }
    assertRefused(answers, LogPosition.START, "Round 4 ", "does not follow round 3");
  }

  @Test
  void detectsAFirstBlockOfAnotherNetwork() throws Exception {
    byte[] other = RecordedData.file("other-chain/001.msgpack");
    assertRefused(List.of(other, other), LogPosition.START, "genesis hash", genesis);
  }

  private static void assertRefused(List<byte[]> answers, LogPosition after, String... words)
      throws IOException {
    try (FakeAlgod node = serve(answers);
        CommittedLogReader reader = new AlgorandLog().open(node.settings(), after)) {
      assertThatThrownBy(() -> read(reader, answers.size()))
          .isInstanceOf(RsmException.class)
          .hasMessageContainingAll(words);
    }
  }
}
