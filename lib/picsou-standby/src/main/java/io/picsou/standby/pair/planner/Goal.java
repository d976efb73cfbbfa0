package io.picsou.standby.pair.planner;

import io.picsou.standby.pair.model.ConnectorRole;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** The state that a command wants some connectors of a link to reach. Immutable. */
public sealed interface Goal {
  /** Returns the connectors that must be observed. */
  Collection<ConnectorRole> roles();

  /** No connector is missing for which an interrupted command has left a backup. */
  record Restored(List<ConnectorRole> roles) implements Goal {}

  /** The workers list the connectors, which were just registered. */
  record Listed(List<ConnectorRole> roles) implements Goal {}

  /** The connectors have no tasks. They are stopped in this order, and keep their offsets. */
  record Stopped(List<ConnectorRole> roles) implements Goal {}

  /** The connectors, which must be stopped, are deleted in this order. */
  record Removed(List<ConnectorRole> roles) implements Goal {}

  /** The connectors have the given settings, and none is left stopped or failed. */
  record Running(Map<ConnectorRole, Map<String, String>> settings, Move move) implements Goal {
    /** Returns the goal for one connector, which moves its tasks only if none is left. */
    public static Running of(ConnectorRole role, Map<String, String> settings) {
      return new Running(Map.of(role, settings), Move.IF_ALL_ARE_LOST);
    }

    @Override
    public List<ConnectorRole> roles() {
      return settings.keySet().stream().sorted().toList();
    }
  }

  /**
   * When to replace all tasks of a connector. Connect delays the tasks of a lost worker by {@code
   * scheduled.rebalance.max.delay.ms}, but assigns new ones immediately.
   */
  enum Move {
    /** The status may be wrong, as for a worker that has returned without its tasks. */
    ALWAYS,
    IF_ANY_IS_LOST,
    IF_HALF_ARE_LOST,
    IF_ALL_ARE_LOST
  }

  /**
   * All tasks run, and each replica can write to its partition. One replica is enough for the first
   * copy, but a link stalls later if the others cannot write.
   *
   * @param after the entry after which the topics begin
   * @param restartedAt when this command restarted tasks, or null if it has not
   */
  record Healthy(long after, Duration restartedAt, Duration timeout) implements Goal {
    @Override
    public List<ConnectorRole> roles() {
      return List.of(ConnectorRole.values());
    }
  }

  /**
   * The standby has applied an entry, with no pause longer than the timeout. If its sink cannot
   * report, it is enough that the entry was received, because the sink may defer an entry without
   * changes.
   *
   * @param stallTimeout replaces the timeout if the sink can report
   */
  record Delivered(long sequence, Duration timeout, Duration stallTimeout) implements Goal {
    @Override
    public List<ConnectorRole> roles() {
      return List.of(ConnectorRole.RECEIVER, ConnectorRole.WRITER);
    }
  }

  /**
   * The standby has applied all entries in its topic. The receivers may be left stopped.
   *
   * @param sinkSettings the settings that the sink gets if it needs a repair
   * @param sinkWasRunning whether all its tasks ran before the command changed anything
   * @param expected the last entry in the primary's topic, or 0. The link gets time to deliver it
   * @param isFinal whether the receivers are stopped first, so that no entry can follow
   * @param timeout the longest time to wait without progress
   * @param isUnused whether the link is not known to have delivered an entry, so that its topic may
   *     not exist
   */
  record Drained(
      Map<String, String> sinkSettings,
      boolean sinkWasRunning,
      long expected,
      boolean isFinal,
      boolean isUnused,
      Duration timeout)
      implements Goal {
    @Override
    public List<ConnectorRole> roles() {
      return List.of(ConnectorRole.RECEIVER, ConnectorRole.WRITER);
    }
  }
}
