package io.picsou.core.vouch;

import java.util.Map;
import java.util.TreeMap;

/**
 * Converts a receiver's {@link RunningChecksum} to the origin of each sender's. The origins differ
 * if one of the ends has begun its checksum in the middle of the log, as after an upgrade. A sender
 * is held to the first checksum that it has reported with its origin. Immutable.
 */
public final class SenderOrigins {
  /** All senders have the receiver's origin, as far as it knows. */
  public static final SenderOrigins NONE = new SenderOrigins(Map.of());

  /** Two checksums of one log have the same difference at every position. */
  private record Conversion(long from, long to, long difference) {}

  private final Map<Integer, Conversion> conversions;
  private final String text;

  private SenderOrigins(Map<Integer, Conversion> conversions) {
    this.conversions = conversions;
    StringBuilder all = new StringBuilder();
    conversions.forEach((sender, each) ->
        all.append(" " + sender + ":" + each.from + ":" + each.to + ":" + each.difference));
    this.text = all.toString().strip();
  }

  /**
   * Reads the result of {@link #toString}.
   *
   * @throws IllegalArgumentException if the text has another form
   */
  public static SenderOrigins parse(String text) {
    Map<Integer, Conversion> conversions = new TreeMap<>();
    for (String each : text.isEmpty() ? new String[0] : text.split(" ", -1)) {
      String[] numbers = each.split(":", -1);
      if (numbers.length != 4) {
        throw new IllegalArgumentException("it is not of the form SENDER:FROM:TO:DIFFERENCE");
      }
      conversions.put(
          Integer.valueOf(numbers[0]),
          new Conversion(
              Long.parseLong(numbers[1]), Long.parseLong(numbers[2]), Long.parseLong(numbers[3])));
    }
    return new SenderOrigins(conversions);
  }

  /** Returns the checksum that a sender should have, or the receiver's if that is unknown. */
  public RunningChecksum convert(RunningChecksum own, int sender) {
    Conversion known = conversions.get(sender);
    return known != null && known.from == own.origin() && known.to <= own.last()
        ? new RunningChecksum(known.to, own.last(), own.value() + known.difference)
        : own;
  }

  /** Returns whether a checksum is one that any sender should have. */
  public boolean expects(RunningChecksum own, RunningChecksum ofSender) {
    return conversions.keySet().stream().anyMatch(each -> convert(own, each).equals(ofSender));
  }

  /** Learns from a sender's checksum that ends at the same entry as the receiver's. */
  public SenderOrigins with(int sender, RunningChecksum own, RunningChecksum ofSender) {
    Map<Integer, Conversion> changed = new TreeMap<>(conversions);
    if (own.origin() == ofSender.origin()) {
      changed.remove(sender);
    } else {
      changed.put(
          sender, new Conversion(own.origin(), ofSender.origin(), ofSender.value() - own.value()));
    }
    return new SenderOrigins(changed);
  }

  @Override
  public String toString() {
    return text;
  }
}
