package io.picsou.sim.check;

import io.picsou.sim.node.Node;
import io.picsou.sim.node.ReceiverNode;
import io.picsou.sim.scenario.Profile;

/**
 * Checks that receivers recover soon after restarts and network faults. Once those have ended, no
 * receiver may wait for a QUACKed entry until the senders' last resort (docs/protocol.md, "Catching
 * up").
 */
final class RecoveryChecker extends Checker {

  private static final long MAX_STALL_NANOS = 11_000_000_000L;

  private final boolean applies;
  private final long[] applied;
  private final long[] stalledSinceNanos;

  RecoveryChecker(History history) {
    super(history);
    this.applies = history.is(Profile.RESTARTS, Profile.NETWORK);
    this.applied = new long[history.receivers().size()];
    this.stalledSinceNanos = new long[applied.length];
  }

  @Override
  public void settled(Node<?> node) {
    if (!applies || !(node instanceof ReceiverNode receiver) || !node.correct()) {
      return;
    }
    int id = node.peer().replica();
    long nowNanos = history.events().nowNanos();
    if (nowNanos < history.scenario().healAtNanos()
        || receiver.applied() != applied[id]
        || !isQuacked(applied[id] + 1)) {
      applied[id] = receiver.applied();
      stalledSinceNanos[id] = nowNanos;
    }
    long stalledNanos = nowNanos - stalledSinceNanos[id];
    require(
        stalledNanos <= MAX_STALL_NANOS,
        "%s has waited %.1f s for the QUACKed entry %d",
        node.peer(),
        stalledNanos / 1e9,
        applied[id] + 1);
  }

  private boolean isQuacked(long sequence) {
    return history.senders().stream()
        .allMatch(sender -> sender.up() && sender.protocol().quacked() >= sequence);
  }
}
