package io.picsou.standby.promotion;

import java.util.Locale;

/** Formats numbers of things for messages. Stateless. */
final class Plural {
  private Plural() {}

  /** Returns text such as "1 key" or "2,000 keys". */
  static String count(long number, String noun) {
    return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
  }
}
