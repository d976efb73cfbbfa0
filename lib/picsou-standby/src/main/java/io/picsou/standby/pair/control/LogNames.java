package io.picsou.standby.pair.control;

import io.picsou.etcd.replication.snapshot.LogNameStore;
import io.picsou.rsm.RsmException;
import io.picsou.standby.failover.Site;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.PairSide;
import io.picsou.standby.pair.rest.RegisteredConnector;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the name of each log of a pair, which is its {@code rsm.id}. Not thread-safe.
 *
 * <p>A log is named after the side that it is read from, such as {@code a}. If another log of that
 * cluster has this name, it is named {@code a-to-c}, or else {@code a-to-c-2} and so on. The key of
 * the standby's checkpoint records the choice.
 *
 * <p>A cluster that cannot be read leaves a name at its default. The planner reports that cluster,
 * and {@link #reserve} checks the name again.
 */
public final class LogNames {
  private final PairSession session;
  private final Set<PairSide> unreadable = new HashSet<>();

  /**
   * The state of the name that {@link #forStart} has chosen. {@link #reserve} and {@link #confirm}
   * turn KEPT into SETTLED, and FREE into TAKEN.
   */
  private enum State {
    /** There is nothing to check. */
    SETTLED,
    /** The pair has used the name before, and no other log may have it too. */
    KEPT,
    /** No log had the name, but another one may still take it. */
    FREE,
    TAKEN
  }

  private record Choice(PairLink link, State state) {}

  /** Its link is null until a name is chosen. */
  private Choice choice = new Choice(null, State.SETTLED);

  LogNames(PairSession session) {
    this.session = session;
  }

  /**
   * Returns a link with the names under which its target and its source have applied each other's
   * log.
   *
   * @param sourceIsLost whether the source must not be waited for
   */
  public PairLink current(PairLink link, boolean sourceIsLost) throws InterruptedException {
    PairLink named = withAppliedLog(link, link.from(), link.to());
    return sourceIsLost ? named : withAppliedLog(named, link.to(), link.from());
  }

  private PairLink withAppliedLog(PairLink link, PairSide from, PairSide to)
      throws InterruptedException {
    LogNameStore.Applied applied = applied(link, from, to);
    return applied == null ? link : link.withLog(from, applied.log());
  }

  /**
   * Returns a link whose log may be started: a standby keeps its log, and a new copy gets a name
   * that no other log has.
   *
   * @param replace whether a new copy is made in any case
   */
  public PairLink forStart(PairLink given, boolean replace) throws InterruptedException {
    choice = choose(given, replace, /* asksWorkers= */ true);
    return choice.link();
  }

  /** Like {@link #forStart}, for the log that a planned switch begins. */
  PairLink forReversal(PairLink given, boolean asksWorkers) throws InterruptedException {
    choice = choose(given, /* replace= */ false, asksWorkers);
    return choice.link();
  }

  private Choice choose(PairLink given, boolean replace, boolean asksWorkers)
      throws InterruptedException {
    PairSide from = given.from();
    PairLink link = withAppliedLog(given, given.to(), from);
    LogNameStore.Applied applied = applied(link, from, link.to());

    boolean isDeclared = link.pair().isDeclared();
    if (applied != null
        && ((applied.promoting() && !isDeclared) || !(applied.fenced() || replace))) {
      return new Choice(link.withLog(from, applied.log()), State.KEPT);
    }
    String registered = asksWorkers ? registeredName(link) : "";
    String previous = registered.isEmpty() && applied != null ? applied.log() : registered;
    PairLink former = previous.isEmpty() ? link : link.withLog(from, previous);
    // After a fence, the promotion must depend on nothing but etcd, so any former name may be in
    // use.
    Set<String> inUse = asksWorkers ? inUse(link) : Set.of();
    boolean isUnusable =
        previous.isEmpty() || inUse.contains(previous) || (isDeclared && !asksWorkers);
    try {
      boolean needsName = unreadable.isEmpty() && (isUnusable || !isOwn(former));
      if (needsName || (unreadable.isEmpty() && isDeclared)) {
        LogNameStore names = store(link, from);
        String to = link.to().name();
        Optional<String> begun =
            names
                .begunFor(link.name(ConnectorRole.READER), from.name(), to)
                .filter(log -> !inUse.contains(log));
        return needsName && begun.isEmpty()
            ? new Choice(link.withLog(from, names.firstFree(from.name(), to, inUse)), State.FREE)
            : new Choice(link.withLog(from, begun.orElse(previous)), State.KEPT);
      }
    } catch (RsmException e) {
      recordFailure(from, e);
    }
    return new Choice(former, isUnusable ? State.FREE : State.KEPT);
  }

  /**
   * Returns the logs of a direction's declared connectors. The command cannot stop those, so a new
   * copy needs another name.
   */
  Set<String> inUse(PairLink direction) throws InterruptedException {
    if (!direction.pair().isDeclared()) {
      return Set.of();
    }
    List<RegisteredConnector> connectors =
        new ArrayList<>(session.files().declared(direction).values());
    for (PairSide side : direction.pair().sides()) {
      PairConnectors registered = session.find(direction, side);
      if (registered != null) {
        connectors.addAll(registered.found().values());
      }
    }
    return connectors.stream()
        .map(each -> each.setting("rsm.id"))
        .filter(log -> !log.isEmpty())
        .collect(Collectors.toSet());
  }

  /** Returns the logs that a new copy of a declared pair replaces. */
  Set<String> former(PairLink link) throws InterruptedException {
    Set<String> logs = new HashSet<>(inUse(link));
    LogNameStore.Applied applied =
        link.pair().isDeclared() ? applied(link, link.from(), link.to()) : null;
    if (applied != null) {
      logs.add(applied.log());
    }
    logs.remove(link.log());
    return logs;
  }

  /**
   * Fails if a new copy of the log from {@link #forStart} would end another log. Call it before any
   * change for that copy. It does nothing if no log is being started.
   */
  void reserve() throws InterruptedException {
    requireName(/* reserves= */ true);
  }

  /** Like {@link #reserve}, for a caller that takes a free name in a transaction of its own. */
  void confirm() throws InterruptedException {
    requireName(/* reserves= */ false);
  }

  /** Returns whether {@link #forStart} has chosen a name that no log had. */
  boolean wasFree() {
    return choice.state() == State.FREE || choice.state() == State.TAKEN;
  }

  private void requireName(boolean reserves) throws InterruptedException {
    if (choice.state() == State.SETTLED || choice.state() == State.TAKEN) {
      return;
    }
    PairLink link = choice.link();
    String from = link.from().name();
    LogNameStore names = store(link, link.from());
    if (wasFree() && !(reserves ? names.reserve(link.log()) : names.isFree(link.log()))) {
      throw RsmException.fatal(
          "Another log of %s has just taken the name %s. Repeat this command."
              .formatted(from, link.log()));
    }
    if (!wasFree() && !isOwn(link)) {
      throw RsmException.fatal(
          ("%s needs a new copy, but another log of %s has the name %s too. To make that copy under"
                  + " a new name, run: picsou connect start %s %2$s %1$s --replace")
              .formatted(link.to().name(), from, link.log(), link.pair().argument()));
    }
    choice = new Choice(link, wasFree() ? State.TAKEN : State.SETTLED);
  }

  private boolean isOwn(PairLink link) throws InterruptedException {
    return store(link, link.from())
        .isOnlyFor(
            link.log(), link.name(ConnectorRole.READER), link.from().name(), link.to().name());
  }

  private LogNameStore.Applied applied(PairLink link, PairSide from, PairSide to)
      throws InterruptedException {
    try {
      return unreadable.contains(to) ? null : store(link, to).applied(from.name(), to.name());
    } catch (RsmException e) {
      recordFailure(to, e);
      return null;
    }
  }

  /**
   * If the cluster answered the planner later, that would plan with a name that is only assumed.
   */
  private void recordFailure(PairSide side, RsmException cause) {
    unreadable.add(side);
    if (cause.retriable()) {
      session.etcd(side).recordOutage(cause);
    }
  }

  /** Returns the name in the pair's own sink connector, or an empty string if there is none. */
  private String registeredName(PairLink link) throws InterruptedException {
    PairConnectors receiving = session.find(link, link.to());
    return receiving == null || receiving.areForeign(Set.of())
        ? ""
        : receiving.setting(ConnectorRole.WRITER, "rsm.id");
  }

  private LogNameStore store(PairLink link, PairSide side) throws InterruptedException {
    Site site = session.site(link, side);
    return new LogNameStore(site.etcd(), site.config().appliedPrefix());
  }
}
