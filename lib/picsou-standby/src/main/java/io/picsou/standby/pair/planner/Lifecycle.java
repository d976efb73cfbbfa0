package io.picsou.standby.pair.planner;

import static io.picsou.standby.pair.planner.Action.Operation.BACK_UP;
import static io.picsou.standby.pair.planner.Action.Operation.CHECK_ORPHANED;
import static io.picsou.standby.pair.planner.Action.Operation.CONFIGURE;
import static io.picsou.standby.pair.planner.Action.Operation.DELETE;
import static io.picsou.standby.pair.planner.Action.Operation.DELETE_BACKUP;
import static io.picsou.standby.pair.planner.Action.Operation.READ_OFFSETS;
import static io.picsou.standby.pair.planner.Action.Operation.RESTART_FAILED;
import static io.picsou.standby.pair.planner.Action.Operation.RESTORE;
import static io.picsou.standby.pair.planner.Action.Operation.RESUME;
import static io.picsou.standby.pair.planner.Action.Operation.STOP;

import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.ConnectorType;
import io.picsou.standby.pair.planner.Action.Call;
import io.picsou.standby.pair.planner.Action.Operation;
import io.picsou.standby.pair.planner.Action.Result;
import io.picsou.standby.pair.planner.Action.Wait;
import io.picsou.standby.pair.rest.RegisteredConnector;
import io.picsou.standby.pair.rest.RegisteredConnector.Task;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Plans the changes of one connector. Each method returns nothing once its work is done. */
record Lifecycle(ConnectorRole role, LinkState state, Journal journal) {
  /** A worker may create Kafka clients for each request for offsets. */
  private static final Duration OFFSETS_INTERVAL = Duration.ofSeconds(1);

  Optional<Action> restore() {
    return connector() == null && hasBackup()
        ? once(RESTORE, state.backups().get(role).settings())
        : Optional.empty();
  }

  /** The backup is deleted first, so that no later command restores the connector. */
  Optional<Action> remove() {
    return deleteBackup().or(() -> connector() == null ? Optional.empty() : once(DELETE));
  }

  Optional<Action> stop() {
    if (connector() == null) {
      return Optional.empty();
    }
    // The request is always needed: an instance without a worker reports STOPPED after a resume.
    return once(STOP).or(() -> after(STOP).awaitStop());
  }

  /** The leader removes the tasks, but only the instance reports STOPPED, and it may be lost. */
  private Optional<Action> awaitStop() {
    if (connector().tasks().isEmpty()
        && (connector().isStopped() || journal.hasLasted(ConnectorPlanner.STATUS_DELAY))) {
      return Optional.empty();
    }
    if (journal.hasLasted(state.changeTimeout())) {
      return Optional.of(
          Result.failed(
              "%s has not stopped within %s s. Check the logs of its workers."
                  .formatted(connector().name(), state.changeTimeout().toSeconds())));
    }
    return Optional.of(new Wait(connector().name() + " to stop"));
  }

  Optional<Action> run(Map<String, String> settings, Goal.Move move) {
    if (journal.confirms(CHECK_ORPHANED, role)) {
      return after(CHECK_ORPHANED).registerAgain(settings);
    }
    // The first observation decides, because a change of one connector also rebalances the others.
    RegisteredConnector found = journal.first().connectors().get(role);
    if (found == null || connector() == null) {
      return Optional.of(deleted(role));
    }
    return deleteBackup().or(() -> configure(found, settings)).or(() -> start(found, move));
  }

  static Result deleted(ConnectorRole role) {
    return Result.failed(
        "The %s was deleted while this command ran. Repeat this command.".formatted(role));
  }

  private Optional<Action> configure(RegisteredConnector found, Map<String, String> settings) {
    return found.settings().equals(settings)
        ? Optional.empty()
        : once(CONFIGURE, settings).or(() -> once(CHECK_ORPHANED));
  }

  private Optional<Action> start(RegisteredConnector found, Goal.Move move) {
    if (journal.has(RESUME, role)) {
      return after(RESUME).awaitTasks();
    }
    // New settings replace failed tasks too, but only a stop removes their status for certain.
    boolean replacesFailed = journal.has(CONFIGURE, role) && !found.failures().isEmpty();
    if (!found.tasks().isEmpty() && (replacesFailed || mustMove(found, move))) {
      return stop().or(() -> once(RESUME));
    }
    if (found.isStopped()) {
      return once(RESUME);
    }
    Optional<Action> restart = found.failures().isEmpty() ? Optional.empty() : once(RESTART_FAILED);
    return found.tasks().isEmpty() ? restart.or(() -> once(RESUME)) : restart;
  }

  private static boolean mustMove(RegisteredConnector connector, Goal.Move move) {
    long lost = connector.tasks().stream().filter(Task::isLost).count();
    return switch (move) {
      case ALWAYS -> true;
      case IF_ANY_IS_LOST -> lost > 0;
      case IF_HALF_ARE_LOST -> 2 * lost >= connector.tasks().size();
      case IF_ALL_ARE_LOST -> lost == connector.tasks().size();
    };
  }

  private Optional<Action> awaitTasks() {
    if (!connector().tasks().isEmpty() || !connector().failures().isEmpty()) {
      return Optional.empty();
    }
    return journal.hasLasted(ConnectorPlanner.STATUS_DELAY)
        ? once(CHECK_ORPHANED)
        : Optional.of(new Wait("the tasks of " + connector().name()));
  }

  /**
   * Only an instance creates and reconfigures tasks, and only a new one gets a worker without
   * delay. Connect keeps the offsets under the connector's name. The backup keeps the settings if
   * the command is interrupted, and shows that the workers accept them before anything is deleted.
   */
  private Optional<Action> registerAgain(Map<String, String> settings) {
    if (!journal.has(DELETE, role)) {
      return once(BACK_UP, settings).or(this::stop).or(() -> once(DELETE));
    }
    return once(RESTORE, settings)
        .or(() -> after(RESTORE).awaitListing())
        .or(() -> once(DELETE_BACKUP))
        .or(() -> once(RESUME));
  }

  /** A worker does not forward a resume, and rejects it until it has read the creation itself. */
  private Optional<Action> awaitListing() {
    if (connector() != null) {
      return Optional.empty();
    }
    return Optional.of(
        journal.hasLasted(state.changeTimeout())
            ? deleted(role)
            : new Wait("the workers to list the connectors"));
  }

  private Optional<Action> deleteBackup() {
    return hasBackup() ? once(DELETE_BACKUP) : Optional.empty();
  }

  /** A user's connector may have the same name. A backup has no tasks, and is an exact copy. */
  private boolean hasBackup() {
    RegisteredConnector backup = state.backups().get(role);
    return backup != null
        && backup.tasks().isEmpty()
        && ConnectorType.hasRole(backup.setting("connector.class"), role)
        && (connector() == null || connector().settings().equals(backup.settings()));
  }

  /** Reads a source's offsets again, or waits for the subject until that is due. */
  Action pollOffsets(String subject) {
    return journal.has(READ_OFFSETS, role)
            && !journal.after(READ_OFFSETS, role).hasLasted(OFFSETS_INTERVAL)
        ? new Wait(subject)
        : new Call(READ_OFFSETS, role);
  }

  /** Returns the call, unless the journal has it already. */
  Optional<Action> once(Operation operation, Map<String, String> settings) {
    return journal.has(operation, role)
        ? Optional.empty()
        : Optional.of(new Call(operation, role, settings));
  }

  Optional<Action> once(Operation operation) {
    return once(operation, Map.of());
  }

  Lifecycle after(Operation operation) {
    return new Lifecycle(role, state, journal.after(operation, role));
  }

  private RegisteredConnector connector() {
    return state.connectors().get(role);
  }
}
