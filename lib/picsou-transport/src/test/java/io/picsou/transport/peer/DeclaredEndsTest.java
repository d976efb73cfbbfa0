package io.picsou.transport.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Replica;
import io.picsou.core.cluster.Thresholds;
import io.picsou.core.vouch.LogFingerprint;
import io.picsou.transport.Wire;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DeclaredEndsTest {
  private static final Cluster SENDERS =
      new Cluster(
          "a",
          0,
          IntStream.range(0, 3).mapToObj(id -> new Replica(id, "", 1)).toList(),
          new Thresholds(1, 1));
  private static final int MAX_END = 4;

  private final Map<Integer, Wire.LogEnd> answers = new HashMap<>();
  private final DeclaredEnds ends =
      new DeclaredEnds(
          SENDERS,
          false,
          (sender, answer) -> {
            answers.put(sender, answer);
            return true;
          });

  @Test
  void aCopyIsCompleteOnlyIfAQuorumsLatestDeclarationsAreReached() {
    Random random = new Random(1);
    Map<Integer, Integer> latest = new HashMap<>();
    for (int step = 0; step < 10_000; step++) {
      int sender = random.nextInt(SENDERS.size());
      int last = random.nextInt(MAX_END + 2);
      latest.remove(sender);
      answers.remove(sender);
      if (last < MAX_END) {
        latest.put(sender, last);
        ends.onDeclaration(
            sender, Wire.LogEnd.newBuilder().setLast(last).build(), LogFingerprint.UNKNOWN);
      } else if (last == MAX_END) {
        ends.onDeclaration(sender, Wire.LogEnd.getDefaultInstance(), LogFingerprint.UNKNOWN);
      } else {
        ends.onConnected(sender);
      }
      int durable = random.nextInt(MAX_END);

      ends.update(durable, LogFingerprint.UNKNOWN, any -> true);

      long reached = latest.values().stream().filter(each -> each <= durable).count();
      assertThat(ends.incomplete() == null).as("step %d", step).isEqualTo(reached >= 2);
      assertThat(answers.keySet()).isEqualTo(latest.keySet());
      latest.forEach(
          (id, end) -> assertThat(answers.get(id).getConfirmed()).isEqualTo(end <= durable));
    }
  }
}
