package io.picsou.etcd.client.watch;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import io.picsou.etcd.client.connection.EtcdMember;
import io.picsou.etcd.client.connection.MemberSelector;
import io.picsou.etcd.client.keys.KeyInterval;
import java.time.Duration;

/**
 * Sends periodic linearizable reads to a watched member, because its watch looks idle when it stops
 * applying its cluster's writes. It never waits. Thread-safe.
 */
final class QuorumProbe {
  private static final long INTERVAL_NANOS = Duration.ofSeconds(2).toNanos();

  /**
   * A watch tolerates a longer delay than a request, because a new watch can cost a comparison of
   * all keys.
   */
  private static final long OVERDUE_NANOS = Duration.ofSeconds(4).toNanos();

  private final EtcdMember member;
  private ListenableFuture<Boolean> served = Futures.immediateFuture(true);
  private long sentNanos = System.nanoTime();

  /** When the first read after the last served one was sent. */
  private long waitingSinceNanos;

  QuorumProbe(EtcdMember member) {
    this.member = member;
  }

  /**
   * Returns whether the member hangs. Frequent calls are cheap.
   *
   * @param selector the selector that has chosen this member
   * @param keys the watched keys, which the user may read
   */
  synchronized boolean findsHang(MemberSelector selector, KeyInterval keys) {
    if (!selector.hasAlternative()) {
      return false;
    }
    long now = System.nanoTime();
    sendIfDue(keys, now);
    if (isServed()) {
      selector.confirm();
      return false;
    }
    return now - waitingSinceNanos >= OVERDUE_NANOS && selector.checkForHang();
  }

  private void sendIfDue(KeyInterval keys, long now) {
    if (served.isDone() && now - sentNanos >= INTERVAL_NANOS) {
      if (isServed()) {
        waitingSinceNanos = now;
      }
      sentNanos = now;
      served = member.probeQuorum(keys.requestKey());
    }
  }

  private boolean isServed() {
    return served.isDone() && Futures.getUnchecked(served);
  }
}
