package io.picsou.etcd.client.connection;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import io.picsou.etcd.client.EtcdConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Checks once whether a member hangs, which means that it serves no linearizable read while another
 * member does. A slow network or the loss of the quorum affects all members alike, so neither
 * counts as a hang. Each read has a new connection, on which no large request delays it.
 *
 * <p>A long defragmentation does count as a hang.
 */
final class HangCheck implements AutoCloseable {
  /**
   * How long the suspect is asked alone. It usually responds, which saves the other connections.
   */
  private static final Duration HEAD_START = Duration.ofSeconds(1);

  /** How long to wait for the first response of any member. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final EtcdConfig config;
  private final int suspect;
  private final Duration grace;
  private final List<EtcdMember> connections = new ArrayList<>();
  private final BlockingQueue<Integer> responders = new LinkedBlockingQueue<>();
  private final CountDownLatch suspectResponded = new CountDownLatch(1);

  /**
   * Prepares the check of the member with an index.
   *
   * @param grace how long it may take beyond twice the time of the fastest member
   */
  HangCheck(EtcdConfig config, int suspect, Duration grace) {
    this.config = config;
    this.suspect = suspect;
    this.grace = grace;
  }

  /** Returns the fastest member if the suspect hangs, and otherwise the suspect. */
  int run() throws InterruptedException {
    ask(suspect);
    if (suspectResponded.await(HEAD_START.toNanos(), TimeUnit.NANOSECONDS)) {
      return suspect;
    }
    // The suspect is asked again, because its first connection may have lost a packet.
    long start = System.nanoTime();
    for (int member = 0; member < config.endpoints().size(); member++) {
      ask(member);
    }
    Integer fastest = responders.poll(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
    long waitNanos = System.nanoTime() - start + grace.toNanos();
    return fastest == null || suspectResponded.await(waitNanos, TimeUnit.NANOSECONDS)
        ? suspect
        : fastest;
  }

  private void ask(int member) {
    EtcdMember connection = new EtcdMember(config, config.endpoints().get(member));
    connections.add(connection);
    ListenableFuture<Boolean> served =
        connection.probeQuorumAnonymously(HEAD_START.plus(TIMEOUT.multipliedBy(2)).plus(grace));
    served.addListener(
        () -> {
          if (Futures.getUnchecked(served)) {
            responders.add(member);
            if (member == suspect) {
              suspectResponded.countDown();
            }
          }
        },
        MoreExecutors.directExecutor());
  }

  @Override
  public void close() {
    connections.forEach(EtcdMember::close);
  }
}
