package io.picsou.it.life;

import java.time.LocalTime;
import java.time.ZoneId;

/** Prints what happens in a run, with the time of day as in the servers' logs. */
final class Journal {
  private Journal() {}

  static void add(String line) {
    System.out.printf("%tT %s%n", LocalTime.now(ZoneId.systemDefault()), line);
  }
}
