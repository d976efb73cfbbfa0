package io.picsou.connect.source.algorand;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.EOFException;
import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BlockTest {
  private static final int LAST = 5;

  @Property(tries = 200, seed = "1")
  void extractsTheBlockAndHashesItsHeader(@ForAll long seed) throws IOException {
    MadeChain chain = MadeChain.of(seed, LAST);
    byte[] previous = {};
    for (int round = 0; round <= LAST; round++) {
      Block block = Block.parse(chain.answers().get(round));

      assertThat(block.round()).isEqualTo(round).isEqualTo(block.certificate().round());
      assertThat(block.payload()).isEqualTo(chain.block(round));
      assertThat(block.header().previous()).isEqualTo(previous);
      assertThat(round == 0 ? block.hash() : block.certificate().digest()).isEqualTo(block.hash());
      assertThat(block.matchesCommitment()).isTrue();
      previous = block.hash();
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {127, 128, 255, 256, 65_535, 65_536, 4_294_967_295L, 4_294_967_296L})
  void readsRoundsOfEveryWidth(long round) throws IOException {
    byte[] answer = MessagePackWriter.of(Map.of("block", Map.of("rnd", round)));

    assertThat(Block.parse(answer).round()).isEqualTo(round);
  }

  @Property(tries = 200, seed = "1")
  void detectsATruncatedResponse(@ForAll long seed, @ForAll @IntRange(max = 999) int part) {
    byte[] answer = MadeChain.of(seed, LAST).answers().get(LAST);
    byte[] start = Arrays.copyOf(answer, answer.length * part / 1000);

    assertThatThrownBy(() -> Block.parse(start)).isInstanceOf(EOFException.class);
  }

  /** The values are maps, arrays, binaries, strings and extensions that claim gigabytes. */
  @ParameterizedTest
  @ValueSource(strings = {"df", "dd", "c6", "db", "c9"})
  void trustsNoLengthBeyondTheInput(String type) {
    for (String length : List.of("40000000", "7fffffff", "80000000", "ffffffff")) {
      byte[] value = HexFormat.of().parseHex(type + length + "00");
      assertThatThrownBy(new MessagePack(value)::skip).isInstanceOf(EOFException.class);
      assertThatThrownBy(new MessagePack(value)::bytes).isInstanceOf(IOException.class);
    }
  }

  /** Corrupt input fails a check, or throws an exception that the reader handles. */
  @Property(tries = 2000, seed = "1")
  void failsCleanlyOnCorruptInput(@ForAll long seed) {
    Random random = new Random(seed);
    byte[] answer = MadeChain.of(seed % 10, 1).answers().get(1).clone();
    for (int i = random.nextInt(5); i >= 0; i--) {
      answer[random.nextInt(answer.length)] = (byte) random.nextInt();
    }
    try {
      Block block = Block.parse(answer);
      Block intact = Block.parse(MadeChain.of(seed % 10, 1).answers().get(1));
      if (block.matchesCommitment() && Arrays.equals(block.hash(), intact.hash())) {
        assertThat(block.payload()).isEqualTo(intact.payload());
      }
    } catch (IOException e) {
      assertThat(e).hasMessageMatching(".+");
    }
  }
}
