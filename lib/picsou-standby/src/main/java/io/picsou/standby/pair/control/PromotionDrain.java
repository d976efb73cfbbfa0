package io.picsou.standby.pair.control;

import io.picsou.rsm.RsmException;
import io.picsou.standby.failover.DrainFailedException;
import io.picsou.standby.failover.Replication;
import io.picsou.standby.failover.Replication.Position;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.planner.Action.Result;
import io.picsou.standby.pair.planner.Action.Verdict;
import io.picsou.standby.pair.rest.RegisteredConnector;
import java.util.List;
import java.util.Map;

/**
 * Runs the {@link ConnectorDrain} before a promotion without the primary, and reports how complete
 * it is. Not thread-safe.
 */
final class PromotionDrain {
  private final PairSession session;
  private final PairWorkers workers;
  private final LinkObserver observer;
  private final boolean allowIncomplete;

  /** This is null until a drain begins. */
  private ConnectorDrain drain;

  /** Whether the drain runs during the quiet period instead of after it. */
  private boolean expectsQuiet;

  /** Whether the operator has been told how complete the drain is. */
  private boolean hasReportedDrain;

  PromotionDrain(PairSession session, LinkObserver observer, boolean allowIncomplete) {
    this.session = session;
    this.workers = session.workers();
    this.observer = observer;
    this.allowIncomplete = allowIncomplete;
  }

  /** Returns the last entry that the drain has seen at the standby's side, or 0. */
  long received() {
    return drain == null ? 0 : drain.reconciler().received();
  }

  /** Warns before a fence, unless a drain has reported its result. */
  void warnIfSkipped() {
    if (!hasReportedDrain) {
      warnOfUnverifiedDrain(
          "the sink is missing or unreachable, or its topic may not continue the copy");
    }
  }

  /** See {@link Replication#beginDrain}. */
  boolean begin() throws InterruptedException {
    PairLink link = observer.link();
    // A handover may have ended between the observation and the lock.
    Map<ConnectorRole, RegisteredConnector> found = workers.find(link, link.to()::equals);
    if (found.size() < link.rolesAt(link.to()).size()) {
      throw RsmException.fatal("Another command has removed the connectors. Repeat this command.");
    }
    PairConnectors sending = session.find(link, link.from());
    if (sending != null && sending.link().equals(link.id())) {
      found.putAll(sending.found());
    }
    drain = new ConnectorDrain(workers, session.reconciler(link), link, found, session.timeout());
    expectsQuiet = !drain.begin() && session.drainRequests().isQuiet();
    return !expectsQuiet;
  }

  /** See {@link Replication#finishDrain}. */
  boolean finish(Position position) throws InterruptedException {
    PairLink link = observer.link();
    session.beginStep("waiting for the workers and their brokers to report where the topics end");
    List<Map<String, Object>> lostOffsets = observer.lostOffsets();
    long lastAtSource =
        lostOffsets == null
            ? 0
            : lostOffsets.stream()
                .map(SourceOffsets::sequence)
                .reduce(drain.findEndOfSourceTopic(), Math::max);

    Result result = drain.finish(session.standby(link, position, drain.found()), lastAtSource);
    if (expectsQuiet
        && result.verdict() != Verdict.FAILED
        && !session.drainRequests().staysQuiet()) {
      return false;
    }
    session.endDrain();
    if (result.verdict() == Verdict.REACHED) {
      session.say(
          "%s has applied everything that it has received from %s."
              .formatted(link.to().name(), link.from().name()));
    } else if (result.verdict() == Verdict.UNVERIFIED) {
      warnOfUnverifiedDrain(result.reason());
    } else if (allowIncomplete) {
      session.say(result.reason());
      warnOfUnverifiedDrain("--allow-incomplete has accepted its failure");
    } else {
      throw new DrainFailedException(result.reason());
    }
    hasReportedDrain = true;
    return true;
  }

  private void warnOfUnverifiedDrain(String reason) {
    session.say(
        "warning: The drain is unverified: %s. The topic at %s may have entries that were not applied."
            .formatted(reason, observer.link().to().name()));
    hasReportedDrain = true;
  }
}
