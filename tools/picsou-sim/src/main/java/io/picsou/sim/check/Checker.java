package io.picsou.sim.check;

import io.picsou.sim.node.Observer;
import java.util.Locale;

/**
 * Checks one invariant of docs/protocol.md during one history. It throws a {@link Violation} from
 * within the event that violates it.
 */
public abstract class Checker implements Observer {
  final History history;

  Checker(History history) {
    this.history = history;
  }

  /** The name that reports use. */
  public final String name() {
    return getClass().getSimpleName().replace("Checker", "");
  }

  /** Checks the properties of the whole history, after it has ended. */
  public void finish() {}

  final void require(boolean holds, String message, Object... arguments) {
    if (!holds) {
      throw new Violation(name(), String.format(Locale.ROOT, message, arguments));
    }
  }
}
