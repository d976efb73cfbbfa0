package io.picsou.standby.failover;

import io.picsou.standby.planner.Request;
import io.picsou.standby.planner.Step.Side;
import io.picsou.standby.promotion.Ownership;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Lets one command at a time change a pair's connectors, because workers have no transactions. A
 * link is locked in its target. A new copy removes the links of both directions, so it locks both
 * clusters. Not thread-safe.
 *
 * <p>The lock has a lease. If a command is killed or suspended, it normally expires after five
 * seconds. {@code stop} takes no lock, because it must work without etcd.
 */
final class ConnectorLock implements Replication.Lock {
  /** How long a disaster failover lets another command finish, which may hang at the lost side. */
  private static final Duration GRACE = Duration.ofSeconds(5);

  private final Context context;
  private final Ownership.Timeouts timeouts;
  private final boolean isUrgent;
  private final Map<Side, Ownership> held = new EnumMap<>(Side.class);

  ConnectorLock(Context context, Request request, Ownership.Timeouts timeouts) {
    this.timeouts = timeouts;
    this.isUrgent = request instanceof Request.PromoteLost;
    this.context = context;
  }

  /**
   * Locks the links into the given sides. It returns false if a role has changed since it was
   * observed, or after it has waited for another command. The lock must then be released.
   */
  boolean tryAcquire(Side... sides) throws InterruptedException {
    // Commands of opposite directions must use the same order, or they would wait for each other.
    for (Side side :
        Stream.of(sides).sorted(Comparator.comparing(each -> site(each).name())).toList()) {
      if (held.containsKey(side)) {
        continue;
      }
      Ownership ownership =
          new Ownership(
              site(side).config(),
              site(side).sinkKeys().lock(),
              isUrgent ? "v1 lost" : "v1",
              timeouts);
      held.put(side, ownership);
      if (isUrgent && !ownership.awaitVacancy(GRACE) && ownership.evictOtherKind()) {
        context.operator().say("Interrupted another command that was changing the connectors.");
      }
      if (!context.acquireOrAwait(
          ownership,
          context.observer().store(side).unchanged(),
          "changing the link to " + site(side).name())) {
        return false;
      }
    }
    context.replication().onLocked(this);
    return true;
  }

  private Site site(Side side) {
    return side == Side.SOURCE ? context.source() : context.target();
  }

  @Override
  public void requireHeld() throws InterruptedException {
    for (Ownership each : held.values()) {
      each.requireHeld();
    }
  }

  void release() {
    held.values().forEach(Ownership::close);
    held.clear();
  }
}
