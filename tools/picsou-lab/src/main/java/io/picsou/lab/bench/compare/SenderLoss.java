package io.picsou.lab.bench.compare;

import io.picsou.lab.bench.rounds.Round;
import java.util.Arrays;
import java.util.Locale;

/** What happens to later entries when the first sender has stopped. */
public enum SenderLoss {
  /** All of them arrive. */
  CONTINUES,
  /** Receivers deliver the log with gaps. */
  LOSES_ENTRIES,
  /** Receivers wait for the entries of that sender. */
  STALLS;

  /** Returns the outcome that a round has among its notes. */
  public static SenderLoss of(Round round) {
    return Arrays.stream(values())
        .filter(loss -> round.notes().contains(loss.note()))
        .findFirst()
        .orElseThrow();
  }

  public String text() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  public String note() {
    return "If a sender stops, the system " + text() + ".";
  }
}
