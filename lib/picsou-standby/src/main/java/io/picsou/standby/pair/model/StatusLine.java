package io.picsou.standby.pair.model;

import java.io.PrintWriter;

/** The last line of a terminal, which each update replaces. Not thread-safe. */
final class StatusLine {
  private static final String ERASE = "\r\033[K";

  // A line that has wrapped cannot be erased, so the terminal must cut it instead.
  private static final String WRAP_OFF = "\033[?7l";
  private static final String WRAP_ON = "\033[?7h";

  private final PrintWriter terminal;
  private String shown = "";

  StatusLine(PrintWriter terminal) {
    this.terminal = terminal;
  }

  /** Replaces the line. An empty text leaves the cursor at its beginning. */
  void show(String text) {
    if (!text.equals(shown)) {
      shown = text;
      terminal.print(ERASE + WRAP_OFF + text.replaceAll("\\R", " ") + WRAP_ON);
      terminal.flush();
    }
  }
}
