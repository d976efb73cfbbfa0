package io.picsou.core.vouch;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Thresholds;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.entry.Header;
import io.picsou.core.picsou.Fixtures;
import io.picsou.core.protocol.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class VouchBuilderTest {
  private final List<Message.Vouch> sent = new ArrayList<>();
  private final VouchBuilder builder = builder();

  /** Of a single sender, which vouches for everything. */
  private VouchBuilder builder() {
    return VouchBuilder.of(Fixtures.cluster("A", 1), 0, sent::add);
  }

  private static Frame run(long first, long last) {
    return Frame.of(LongStream.rangeClosed(first, last).mapToObj(Fixtures::entry).toList());
  }

  private List<Message.Run> runs() {
    return sent.stream().flatMap(vouch -> vouch.runs().stream()).toList();
  }

  @Test
  void vouchesForAllThatItWasGivenAtOnce() {
    builder.add(run(1, 300));
    builder.add(run(301, 520));
    assertThat(builder.hasPending()).isTrue();
    builder.flush();
    builder.flush();

    assertThat(builder.hasPending()).isFalse();
    assertThat(sent).hasSize(1);
    assertThat(runs()).extracting(Message.Run::first).containsExactly(1L, 257L, 513L);
    assertThat(runs()).extracting(Message.Run::last).containsExactly(256L, 512L, 520L);
  }

  /** A replica that restarts in the middle of a run agrees with the others from the next one on. */
  @Test
  void allAgreeHoweverTheyReadTheirLogs() {
    builder.add(run(1, 600));
    builder.flush();
    List<Message.Run> others = runs();
    sent.clear();
    VouchBuilder restarted = builder();
    for (long next = 100; next < 600; next += 100) {
      restarted.add(run(next + 1, Math.min(600, next + 100)));
      restarted.flush();
    }

    assertThat(runs().get(0).first()).isEqualTo(101);
    assertThat(runs())
        .usingRecursiveFieldByFieldElementComparator()
        .contains(others.get(1), others.get(2));
  }

  @Test
  void enoughSendersVouchThatAnyOneMayFail() {
    Cluster senders = Fixtures.cluster("A", 4, Thresholds.byzantine(4));
    for (int self = 0; self < 4; self++) {
      VouchBuilder one = VouchBuilder.of(senders, self, sent::add);
      one.add(run(1, 1024));
      one.flush();
    }
    assertThat(runs())
        .extracting(Message.Run::first)
        .containsExactlyInAnyOrder(
            1L, 1L, 1L, 257L, 257L, 257L, 513L, 513L, 513L, 769L, 769L, 769L);
  }

  @Test
  void startsANewRunAfterAGap() {
    builder.add(run(1, 10));
    builder.add(run(21, 30));
    builder.flush();

    assertThat(sent).extracting(Message.Vouch::first).containsExactly(1L, 21L);
    assertThat(sent).extracting(Message.Vouch::last).containsExactly(10L, 30L);
  }

  @Test
  void answersAShortRequestEntryByEntry() {
    VouchBuilder answer = VouchBuilder.answering(new Message.Doubt(5, 7), sent::add);
    answer.add(run(5, 7));
    answer.flush();

    assertThat(runs()).extracting(Message.Run::first).containsExactly(5L, 6L, 7L);
  }

  /** Other replicas may have signed the same entry. */
  @Test
  void commitProofsMakeNoDifferenceAndAllElseDoes() {
    byte[] digest = digest(entry(1, "picsou.proof", 1));

    assertThat(digest(entry(1, "picsou.proof", 2))).isEqualTo(digest);
    assertThat(digest(entry(2, "picsou.proof", 1))).isNotEqualTo(digest);
    assertThat(digest(entry(1, "another", 1))).isNotEqualTo(digest(entry(1, "another", 2)));
    assertThat(digest(Entry.of(1, new byte[] {1}))).isNotEqualTo(digest);
  }

  private static Entry entry(int payload, String header, int value) {
    return new Entry(
        1,
        null,
        new byte[] {(byte) payload},
        List.of(new Header(header, new byte[] {(byte) value})));
  }

  private static byte[] digest(Entry entry) {
    RunDigest digest = new RunDigest(1);
    digest.add(Frame.of(List.of(entry, Entry.of(2, new byte[3]))));
    return digest.value();
  }
}
