package io.picsou.cli.failover;

import java.io.Console;
import java.util.Locale;

/** Asks the operator before a step that cannot be undone. */
public final class Confirmation {
  /** The launcher sets this property if standard error is a terminal. */
  private static final String TERMINAL = "picsou.terminal";

  private Confirmation() {}

  /** Returns true if the operator answers yes, or if there is no terminal to ask at. */
  @SuppressWarnings(
      "SystemConsoleNull") // Newer versions of Java have a console without a terminal.
  public static boolean ask(String question) {
    Console console = Boolean.getBoolean(TERMINAL) ? System.console() : null;
    if (console == null) {
      return true;
    }
    String answer = console.readLine("%s Type yes to continue: ", question);
    return answer != null && answer.strip().toLowerCase(Locale.ROOT).matches("y|yes");
  }
}
