package io.picsou.sim.check;

import io.picsou.core.protocol.Evidence;
import io.picsou.sim.node.Node;
import io.picsou.sim.node.SenderNode;

/** Checks that no correct replica accuses another correct one. */
final class EvidenceChecker extends Checker {
  EvidenceChecker(History history) {
    super(history);
  }

  @Override
  public void accused(Node<?> by, Evidence evidence) {
    require(
        !by.correct() || !history.node(evidence.peer()).correct() || isKnownFalsePositive(evidence),
        "%s accuses %s, which is correct, of %s about entry %d",
        by.peer(),
        evidence.peer(),
        evidence.rule(),
        evidence.sequence());
  }

  /**
   * Returns whether this is the documented false alarm about a sender that treats entries as
   * QUACKed because they were already deleted from its log when it started.
   */
  private boolean isKnownFalsePositive(Evidence evidence) {
    return evidence.rule() == Evidence.Rule.FALSE_WATERMARK
        && history.node(evidence.peer()) instanceof SenderNode sender
        && sender.startedAfterGap();
  }
}
