package io.picsou.standby.pair.planner;

import io.picsou.standby.pair.model.ConnectorRole;
import java.util.Map;

/** What a command does next. Immutable. */
public sealed interface Action {
  Result REACHED = new Result(Verdict.REACHED, "");

  /** The requests that a {@link Call} can send. */
  enum Operation {
    STOP,
    RESUME,
    CONFIGURE,
    RESTART_FAILED,
    /** Restarts a source, which commits its offsets. Workers that forbid it cause no error. */
    COMMIT_OFFSETS,
    /** Registers a stopped copy of a connector under another name. */
    BACK_UP,
    DELETE,
    /** Registers a deleted connector again, in the state STOPPED. */
    RESTORE,
    DELETE_BACKUP,
    /** Asks whether the connector's instance has lost its worker. */
    CHECK_ORPHANED,
    /** Asks the sink's tasks again where their partitions end. */
    REQUEST_REPORTS,
    /** Reads a source's committed offsets, which can wait for a rebalance or a silent broker. */
    READ_OFFSETS
  }

  /** Sends a request. The settings are empty unless the operation needs them. */
  record Call(Operation operation, ConnectorRole role, Map<String, String> settings)
      implements Action {
    public Call(Operation operation, ConnectorRole role) {
      this(operation, role, Map.of());
    }
  }

  /** Observes again after a short pause. The subject completes the words "waiting for". */
  record Wait(String subject) implements Action {}

  /** How the work on a goal ends. */
  enum Verdict {
    REACHED,
    /** Nothing contradicts the goal, but nothing proves it. Only a drain can end like this. */
    UNVERIFIED,
    FAILED
  }

  /** Ends the work on the goal. The reason is empty if the goal was reached. */
  record Result(Verdict verdict, String reason) implements Action {
    public static Result failed(String reason) {
      return new Result(Verdict.FAILED, reason);
    }
  }
}
