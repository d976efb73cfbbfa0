package io.picsou.rsm.algorand;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.CommittedLogReader;
import io.picsou.rsm.LogPosition;
import io.picsou.rsm.RsmException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads blocks that were recorded from real nodes. */
class RecordedBlocksIT {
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
    List<byte[]> rounds = RecordedData.rounds();
    try (FakeAlgod one = FakeAlgod.start(rounds, RecordedData.LAST);
        FakeAlgod two = FakeAlgod.start(OtherVotes.of(rounds), RecordedData.LAST);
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
    List<byte[]> rounds = new ArrayList<>(RecordedData.rounds().subList(0, 4));
    for (int round = 4; round <= 5; round++) {
      rounds.add(RecordedData.file("other-chain/00" + round + ".msgpack"));
    }
    assertRefused(rounds, LogPosition.START, "Round 4 ", "does not follow round 3");
  }

  @Test
  void detectsAFirstBlockOfAnotherNetwork() throws Exception {
    byte[] other = RecordedData.file("other-chain/001.msgpack");
    assertRefused(List.of(other, other), LogPosition.START, "genesis hash", FakeAlgod.GENESIS);
  }

  private static void assertRefused(List<byte[]> answers, LogPosition after, String... words)
      throws IOException {
    try (FakeAlgod node = FakeAlgod.start(answers, answers.size() - 1);
        CommittedLogReader reader = new AlgorandLog().open(node.settings(), after)) {
      assertThatThrownBy(() -> read(reader, answers.size()))
          .isInstanceOf(RsmException.class)
          .hasMessageContainingAll(words);
    }
  }
}
