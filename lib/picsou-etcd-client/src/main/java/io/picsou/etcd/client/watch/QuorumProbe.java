package io.picsou.etcd.client.watch;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import io.picsou.common.Timer;
import io.picsou.etcd.client.connection.EtcdMember;
import io.picsou.etcd.client.connection.MemberSelector;
import io.picsou.etcd.client.keys.KeyInterval;
import java.time.Duration;

/**
 * Sends periodic linearizable reads to a watched member, because its watch looks idle when it stops
 * applying its cluster's writes. It never waits. Thread-safe.
 */
final class QuorumProbe {
  private final EtcdMember member;
  private ListenableFuture<Boolean> served = Futures.immediateFuture(true);
  private final Timer nextRead = Timer.start(Duration.ofSeconds(2));

  /**
   * Runs from the first read after the last served one. A watch tolerates a longer delay than a
   * request, because a new watch can cost a comparison of all keys.
   */
  private final Timer overdue = Timer.start(Duration.ofSeconds(4));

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
    sendIfDue(keys);
    if (isServed()) {
      selector.confirm();
      return false;
    }
    return overdue.isExpired() && selector.checkForHang();
  }

  private void sendIfDue(KeyInterval keys) {
    if (served.isDone() && nextRead.isExpired()) {
      if (isServed()) {
        overdue.reset();
      }
      nextRead.reset();
      served = member.probeQuorum(keys.requestKey());
    }
  }

  private boolean isServed() {
    return served.isDone() && Futures.getUnchecked(served);
  }
}
