package io.picsou.connect.source.algorand;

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

/** Checks generated blocks against their headers. */
class TransactionCommitmentTest {
  private static final byte[] PAYMENT = MessagePackWriter.of(Map.of("txn", Map.of("amt", 99)));

  /** The block passes, but not with any one transaction changed, added, removed or moved. */
  static void assertOnlyTheOriginalMatches(Block block) {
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
  void aHeaderWithoutItsTransactionsDoesNotMatch() throws IOException {
    MadeChain chain = MadeChain.upgraded(1, 20, 40);
    for (int round = 0; round <= 40; round++) {
      Block whole = Block.parse(chain.answers().get(round));
      Block header = Block.parse(chain.answer(round, (block, certificate) -> block.remove("txns")));

      assertThat(header.hash()).isEqualTo(whole.hash());
      assertThat(header.matchesCommitment()).isEqualTo(whole.transactions().isEmpty());
    }
  }

  @Property(tries = 30, seed = "1")
  void flatListsOfAnySize(@ForAll long seed) throws IOException {
    for (byte[] answer : MadeChain.upgraded(seed, Integer.MAX_VALUE, 5).answers()) {
      assertOnlyTheOriginalMatches(Block.parse(answer));
    }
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
