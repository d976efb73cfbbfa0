package io.picsou.standby.failover;

import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.MemberMetrics;
import io.picsou.rsm.RsmException;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Waits while a standby revokes the leases that have expired since an interrupted promotion. etcd
 * proposes revocations faster than a slow disk commits them. With thousands of them, every request
 * waits for that backlog and times out, even a login, so only the members' metrics show the
 * progress.
 *
 * <p>Each revocation is one commit, so 12,000 of them take over two minutes if an fsync takes 5 ms.
 */
public final class RevocationWait {
  private static final Duration POLL = Duration.ofSeconds(2);

  /** A member with fewer unapplied proposals than this answers in time. */
  private static final long MIN_BACKLOG = 100;

  private RevocationWait() {}

  /** A command that may be repeated after any failure. */
  public interface Command {
    void run() throws InterruptedException;
  }

  /** Runs a command. If such a backlog makes it time out, repeats it once the backlog has ended. */
  public static void around(Supplier<EtcdConfig> standby, Consumer<String> out, Command command)
      throws InterruptedException {
    try {
      command.run();
    } catch (RsmException e) {
      if (!e.retriable() || !awaitBacklog(standby.get(), out)) {
        throw e;
      }
      command.run();
    }
  }

  /** Returns false if no member works off a backlog of revocations. */
  private static boolean awaitBacklog(EtcdConfig standby, Consumer<String> out)
      throws InterruptedException {
    boolean hasWaited = false;
    for (String url : standby.endpoints()) {
      MemberMetrics before = MemberMetrics.read(standby, url);
      while (backlog(before) >= MIN_BACKLOG) {
        Thread.sleep(POLL.toMillis());
        MemberMetrics now = MemberMetrics.read(standby, url);
        if (revoked(now) <= revoked(before)) {
          break;
        }
        if (!hasWaited) {
          out.accept(
              "The standby does not answer, because it is revoking many expired leases. This command continues when that has ended.");
        }
        hasWaited = true;
        before = now;
      }
    }
    return hasWaited;
  }

  private static long backlog(MemberMetrics metrics) {
    return metrics.gauge("etcd_server_proposals_committed_total")
        - metrics.gauge("etcd_server_proposals_applied_total");
  }

  private static long revoked(MemberMetrics metrics) {
    return metrics.gauge("etcd_debugging_lease_revoked_total");
  }
}
