package io.picsou.standby.promotion;

import java.util.List;

/**
 * A reason to refuse a promotion.
 *
 * @param reason whole sentences with the cause and its remedy
 * @param skips what the operator may leave out instead; empty if the cause must be removed
 */
public record Objection(String reason, List<Skip> skips) {
  public static Objection of(String reason, Skip... skips) {
    return new Objection(reason, List.of(skips));
  }

  @Override
  public String toString() {
    return skips.isEmpty() ? reason : reason + " " + Skip.advice(skips);
  }
}
