package io.picsou.core.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

class ScheduleTest {
  @Test
  void isThePapersRotation() {
    Schedule schedule = new Schedule(Links.equal(4, 4));

    assertThat(IntStream.range(0, 8).map(stripe -> schedule.sender(stripe, 0)))
        .containsExactly(0, 1, 2, 3, 0, 1, 2, 3);
    assertThat(IntStream.range(0, 8).map(stripe -> schedule.receiver(stripe, 0)))
        .containsExactly(0, 1, 2, 3, 1, 2, 3, 0);
  }

  @Property(seed = "1")
  void sharesEvenlyAndMeetsEveryone(
      @ForAll @IntRange(min = 1, max = 19) int senders,
      @ForAll @IntRange(min = 1, max = 19) int receivers) {
    Schedule schedule = new Schedule(Links.equal(senders, receivers));
    int[] sent = new int[senders];
    int[] received = new int[receivers];
    Set<Integer> pairs = new HashSet<>();

    for (long stripe = 0; stripe < (long) senders * receivers; stripe++) {
      int sender = schedule.sender(stripe, 0);
      int receiver = schedule.receiver(stripe, 0);
      sent[sender]++;
      received[receiver]++;
      pairs.add(sender * receivers + receiver);
    }

    assertThat(sent).containsOnly(receivers);
    assertThat(received).containsOnly(senders);
    assertThat(pairs).hasSize(senders * receivers);
  }

  @Property(seed = "1")
  void rotatesResendsWhereEveryoneIsEqual(
      @ForAll @IntRange(min = 1, max = 19) int size,
      @ForAll @IntRange(max = 9_999) int stripe,
      @ForAll @IntRange(max = 500) int attempt) {
    Schedule schedule = new Schedule(Links.equal(size, size));

    assertThat(schedule.sender(stripe, attempt))
        .isEqualTo((schedule.sender(stripe, 0) + attempt) % size);
    assertThat(schedule.receiver(stripe, attempt))
        .isEqualTo((schedule.receiver(stripe, 0) + attempt) % size);
  }

  @Test
  void coversTheSmallerPartWithEachResend() {
    Schedule schedule = new Schedule(Links.of(new long[] {3, 1}, new long[] {1, 1}));

    assertThat(IntStream.range(0, 7).mapToObj(attempt -> meeting(schedule, 0, attempt)))
        .containsExactly("0-0", "0-1", "1-1", "0-0", "0-1", "1-1", "0-0");
  }

  /**
   * With any faults within the thresholds, a correct sender is paired with a correct receiver
   * within the bound.
   */
  @Property(tries = 300, seed = "1")
  void meetsACorrectPairWithinTheBound(@ForAll long seed) {
    Random random = new Random(seed);
    Link link = Links.random(random, 9);
    Schedule schedule = new Schedule(link);
    int bound = bound(link);

    for (int i = 0; i < 50; i++) {
      long stripe = random.nextLong(1L << 40);
      Set<Integer> badSenders = faulty(link.sending(), random);
      Set<Integer> badReceivers = faulty(link.receiving(), random);
      assertThat(IntStream.range(0, bound))
          .as("stripe %s of %s without %s and %s", stripe, link, badSenders, badReceivers)
          .anyMatch(
              attempt ->
                  !badSenders.contains(schedule.sender(stripe, attempt))
                      && !badReceivers.contains(schedule.receiver(stripe, attempt)));
    }
  }

  /** The adversary knows the schedule, and corrupts the replicas of the earliest attempts. */
  @Property(tries = 300, seed = "1")
  void meetsACorrectPairWithinTheBoundThoughTheFirstAreFaulty(@ForAll long seed) {
    Random random = new Random(seed);
    Link link = Links.random(random, 9);
    Schedule schedule = new Schedule(link);
    long stripe = random.nextLong(1L << 40);
    Set<Integer> badSenders = new HashSet<>();
    Set<Integer> badReceivers = new HashSet<>();
    int attempt = 0;
    while (true) {
      int sender = schedule.sender(stripe, attempt);
      int receiver = schedule.receiver(stripe, attempt);
      boolean correct = !badSenders.contains(sender) && !badReceivers.contains(receiver);
      boolean sendersFirst = random.nextBoolean();
      if (correct
          && !(sendersFirst && corrupt(link.sending(), badSenders, sender))
          && !corrupt(link.receiving(), badReceivers, receiver)
          && !corrupt(link.sending(), badSenders, sender)) {
        break;
      }
      attempt++;
    }

    assertThat(attempt).isLessThan(bound(link));
  }

  @Property(tries = 200, seed = "1")
  void repeatsAfterOneRound(@ForAll long seed) {
    Random random = new Random(seed);
    Link link = Links.random(random, 9);
    Schedule schedule = new Schedule(link);
    long stripe = random.nextLong(1L << 40);
    int round = 1;
    while (!meeting(schedule, stripe, round).equals(meeting(schedule, stripe, 0))) {
      round++;
    }

    assertThat(round).isLessThan(link.sending().size() + link.receiving().size());
    for (int attempt = 0; attempt < 3 * round; attempt++) {
      assertThat(meeting(schedule, stripe, attempt))
          .isEqualTo(meeting(schedule, stripe, attempt % round));
    }
  }

  private static int bound(Link link) {
    return link.sending().size() + link.receiving().size() - 1;
  }

  private static String meeting(Schedule schedule, long stripe, int attempt) {
    return schedule.sender(stripe, attempt) + "-" + schedule.receiver(stripe, attempt);
  }

  private static Set<Integer> faulty(Cluster cluster, Random random) {
    Set<Integer> bad = new HashSet<>();
    for (int i = 0; i < 3 * cluster.size(); i++) {
      corrupt(cluster, bad, random.nextInt(cluster.size()));
    }
    return bad;
  }

  /** Adds a replica unless that is more than may fail. */
  private static boolean corrupt(Cluster cluster, Set<Integer> bad, int replica) {
    long stake = bad.stream().mapToLong(cluster::stake).sum() + cluster.stake(replica);
    return stake <= cluster.thresholds().u() && bad.add(replica);
  }
}
