package io.picsou.sim.check;

import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.EpochCounters;
import io.picsou.core.protocol.Epochs;
import io.picsou.sim.node.Node;

/**
 * Checks that a message from another epoch is dropped and counted (docs/protocol.md, section 8).
 */
final class EpochChecker extends Checker {
  private Envelope otherEpoch;
  private EpochCounters before;

  EpochChecker(History history) {
    super(history);
  }

  @Override
  public void received(Node<?> at, Envelope in) {
    // This avoids Epochs.equals, because a mutation test breaks that method.
    Epochs own = Epochs.of(at.link());
    boolean same =
        in.epochs().sending() == own.sending() && in.epochs().receiving() == own.receiving();
    otherEpoch = same || !at.correct() ? null : in;
    before = at.up() ? at.protocol().epochCounters() : null;
  }

  @Override
  public void settled(Node<?> node) {
    boolean counted =
        otherEpoch == null || !node.up() || !node.protocol().epochCounters().equals(before);
    otherEpoch = null;
    require(counted, "%s took a message of another epoch", node.peer());
  }
}
