package io.picsou.cli.process;

import java.io.Console;

/** Detects whether a user is watching the command at a terminal. */
public final class Terminal {
  /** The launcher sets this property, because not every version of Java can detect a terminal. */
  private static final String PROPERTY = "picsou.terminal";

  private Terminal() {}

  /** Returns true if standard error is a terminal. */
  public static boolean isAttached() {
    return Boolean.getBoolean(PROPERTY);
  }

  /** Returns the console for prompts, or null if there is no terminal. */
  @SuppressWarnings("SystemConsoleNull") // Newer versions of Java have one without a terminal.
  public static Console console() {
    return isAttached() ? System.console() : null;
  }

  /** Returns true if standard output is a terminal on which a line can be replaced. */
  public static boolean canRedraw() {
    return console() != null && !System.getenv().getOrDefault("TERM", "dumb").equals("dumb");
  }
}
