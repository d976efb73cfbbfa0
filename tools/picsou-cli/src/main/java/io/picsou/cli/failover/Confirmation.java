package io.picsou.cli.failover;

import io.picsou.cli.process.Terminal;
import java.io.Console;
import java.util.Locale;

/** Asks the operator before a step that cannot be undone. */
public final class Confirmation {

  private Confirmation() {}

  /** Returns whether there is a terminal to ask at. */
  public static boolean isPossible() {
    return Terminal.console() != null;
  }

  /** Returns true if the operator answers yes, or if there is no terminal to ask at. */
  public static boolean ask(String question) {
    Console console = Terminal.console();
    if (console == null) {
      return true;
    }
    String answer = console.readLine("%s Type yes to continue: ", question);
    return answer != null && answer.strip().toLowerCase(Locale.ROOT).matches("y|yes");
  }
}
