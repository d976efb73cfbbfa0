package io.picsou.cli.connect;

import io.picsou.cli.connect.pair.ConnectMirror;
import io.picsou.cli.connect.pair.ConnectorRole;
import io.picsou.cli.connect.pair.Side;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.internal.failover.Site;
import io.picsou.rsm.etcd.internal.snapshot.LogNameStore;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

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
final class LogNames {
  private final PairSession session;
  private final Set<Side> unreadable = new HashSet<>();

  /** The result of {@link #forStart}, until its name is reserved. */
  private ConnectMirror starting;

  /** Whether that name was chosen because it was free. */
  private boolean wasFree;

  LogNames(PairSession session) {
    this.session = session;
  }

  /**
   * Returns a mirror with the names under which its target and its source have applied each other's
   * log.
   *
   * @param sourceIsLost whether the source must not be waited for
   */
  ConnectMirror current(ConnectMirror mirror, boolean sourceIsLost) throws InterruptedException {
    ConnectMirror named = withAppliedLog(mirror, mirror.from(), mirror.to());
    return sourceIsLost ? named : withAppliedLog(named, mirror.to(), mirror.from());
  }

  private ConnectMirror withAppliedLog(ConnectMirror mirror, Side from, Side to)
      throws InterruptedException {
    LogNameStore.Applied applied = applied(mirror, from, to);
    return applied == null ? mirror : mirror.withLog(from, applied.log());
  }

  /**
   * Returns a mirror whose log may be started: a standby keeps its log, and a new copy gets a name
   * that no other log has.
   *
   * @param replace whether a new copy is made in any case
   */
  ConnectMirror forStart(ConnectMirror given, boolean replace) throws InterruptedException {
    return choose(given, replace, /* asksWorkers= */ true);
  }

  /** Like {@link #forStart}, for the log that a planned switch begins. */
  ConnectMirror forReversal(ConnectMirror given, boolean asksWorkers) throws InterruptedException {
    return choose(given, /* replace= */ false, asksWorkers);
  }

  private ConnectMirror choose(ConnectMirror given, boolean replace, boolean asksWorkers)
      throws InterruptedException {
    Side from = given.from();
    ConnectMirror mirror = withAppliedLog(given, given.to(), from);
    LogNameStore.Applied applied = applied(mirror, from, mirror.to());
    wasFree = false;
    if (applied != null && (applied.promoting() || !(applied.fenced() || replace))) {
      starting = mirror.withLog(from, applied.log());
      return starting;
    }
    String registered = asksWorkers ? registeredName(mirror) : "";
    String previous = registered.isEmpty() && applied != null ? applied.log() : registered;
    starting = previous.isEmpty() ? mirror : mirror.withLog(from, previous);
    wasFree = previous.isEmpty();
    try {
      if (unreadable.isEmpty() && (wasFree || !isOwn(starting))) {
        LogNameStore names = store(mirror, from);
        String to = mirror.to().name();
        Optional<String> begun =
            names.begunFor(mirror.name(ConnectorRole.ETCD_SOURCE), from.name(), to);
        wasFree = begun.isEmpty();
        starting = mirror.withLog(from, wasFree ? names.firstFree(from.name(), to) : begun.get());
      }
    } catch (RsmException e) {
      unreadable.add(from);
    }
    return starting;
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
    return wasFree;
  }

  private void requireName(boolean reserves) throws InterruptedException {
    ConnectMirror mirror = starting;
    if (mirror == null) {
      return;
    }
    String from = mirror.from().name();
    LogNameStore names = store(mirror, mirror.from());
    if (wasFree && !(reserves ? names.reserve(mirror.log()) : names.isFree(mirror.log()))) {
      throw RsmException.fatal(
          "Another log of %s has just taken the name %s. Repeat this command."
              .formatted(from, mirror.log()));
    }
    if (!wasFree && !isOwn(mirror)) {
      throw RsmException.fatal(
          ("%s needs a new copy, but another log of %s has the name %s too. To make that copy under"
                  + " a new name, run: picsou connect start %s %2$s %1$s --replace")
              .formatted(mirror.to().name(), from, mirror.log(), mirror.pair().argument()));
    }
    starting = null;
  }

  private boolean isOwn(ConnectMirror mirror) throws InterruptedException {
    return store(mirror, mirror.from())
        .isOnlyFor(
            mirror.log(),
            mirror.name(ConnectorRole.ETCD_SOURCE),
            mirror.from().name(),
            mirror.to().name());
  }

  private LogNameStore.Applied applied(ConnectMirror mirror, Side from, Side to)
      throws InterruptedException {
    try {
      return unreadable.contains(to) ? null : store(mirror, to).applied(from.name(), to.name());
    } catch (RsmException e) {
      unreadable.add(to);
      return null;
    }
  }

  /** Returns the name in the pair's own sink connector, or an empty string if there is none. */
  private String registeredName(ConnectMirror mirror) throws InterruptedException {
    PairConnectors receiving = session.find(mirror, mirror.to());
    return receiving == null || receiving.areForeign(Set.of())
        ? ""
        : receiving.setting(ConnectorRole.ETCD_SINK, "rsm.id");
  }

  private LogNameStore store(ConnectMirror mirror, Side side) throws InterruptedException {
    Site site = session.site(mirror, side);
    return new LogNameStore(site.etcd(), site.config().appliedPrefix());
  }
}
