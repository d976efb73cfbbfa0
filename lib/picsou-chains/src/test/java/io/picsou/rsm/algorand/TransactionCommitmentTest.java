package io.picsou.rsm.algorand;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks real and generated blocks against their headers. */
class TransactionCommitmentTest {
  private static final byte[] PAYMENT = MessagePackWriter.of(Map.of("txn", Map.of("amt", 99)));

  /** The block passes, but not with any one transaction changed, added, removed or moved. */
  private static void assertOnlyTheOriginalMatches(Block block) {
    assertThat(block.matchesCommitment()).as("round %d", block.round()).isTrue();
    int count = block.transactions().size();
    assertRefused(block, list -> list.add(PAYMENT));
    for (int i = 0; i < count; i++) {
      int at = i;
      byte[] original = block.transactions().get(i);
      assertRefused(block, list -> list.remove(at));
      assertRefused(block, list -> list.add(at, PAYMENT));
      assertRefused(block, list -> list.add(at, original));
      for (int index : new int[] {8, original.length / 2, original.length - 1}) {
        byte[] changed = original.clone();
        changed[index] ^= 1;
        assertRefused(block, list -> list.set(at, changed));
      }
      if (i > 0) {
        assertRefused(block, list -> Collections.swap(list, at - 1, at));
      }
    }
  }

  private static void assertRefused(Block block, Consumer<List<byte[]>> change) {
    List<byte[]> transactions = new ArrayList<>(block.transactions());
    change.accept(transactions);
    assertThat(TransactionCommitment.matches(block.header(), transactions))
        .as("round %d", block.round())
        .isFalse();
  }

  @Test
  void everyRecordedRound() throws IOException {
    List<byte[]> rounds = RecordedData.rounds();
    assertThat(rounds).hasSize(RecordedData.LAST + 1);
    for (byte[] answer : rounds.subList(1, rounds.size())) {
      assertOnlyTheOriginalMatches(Block.parse(answer));
    }
  }

  @Test
  void hashesAndCountsAreThoseOfTheNetwork() throws IOException {
    List<byte[]> rounds = RecordedData.rounds();
    List<String> lines = new String(RecordedData.file("hashes.txt"), ISO_8859_1).lines().toList();
    assertThat(lines).hasSize(64);
    for (int round = 0; round < lines.size(); round++) {
      Block block = Block.parse(rounds.get(round));
      String hash = HexFormat.of().formatHex(block.hash());
      assertThat(round + " " + hash + " " + block.transactions().size())
          .isEqualTo(lines.get(round));
    }
  }

  @ParameterizedTest
  @CsvSource({"heartbeat", "state-proof", "state-proof-2", "empty", "version-23"})
  void blocksOfOtherConsensusVersions(String name) throws IOException {
    assertOnlyTheOriginalMatches(Block.parse(RecordedData.file("single/" + name + ".msgpack")));
  }

  @Test
  void aHeaderWithoutItsTransactionsDoesNotMatch() throws IOException {
    assertThat(Block.parse(RecordedData.file("single/header-only.msgpack")).matchesCommitment())
        .isFalse();
  }

  @Property(tries = 30, seed = "1")
  void merkleTreesOfAnySize(@ForAll long seed) throws IOException {
    for (byte[] answer : MadeChain.of(seed, 5).answers()) {
      assertOnlyTheOriginalMatches(Block.parse(answer));
    }
  }

  /** Neither hash covers these bytes, so a node could otherwise change an entry's payload. */
  @ParameterizedTest
  @CsvSource({
    "de0001 a3726e64 01", // The map has a long header.
    "81 a474786e73 90", // The list is empty.
    "81 a474786e73 dc0001 80", // The list has a long header.
    "81 d90474786e73 91 80", // The key has a long header.
    "82 a474786e73 91 80 a3726e64 01", // The keys are not in order.
    "82 a474786e73 91 80 a474786e73 91 80" // There are two lists.
  })
  void refusesAnotherEncodingOfABlock(String block) {
    byte[] answer = HexFormat.of().parseHex("81a5626c6f636b" + block.replace(" ", ""));
    assertThatThrownBy(() -> Block.parse(answer)).hasMessageContaining("canonical encoding");
  }
}
