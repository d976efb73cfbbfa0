package io.picsou.lab.bench.rounds;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Locale;

/** Formats measured values. Rounds differ by several percent, so more digits would be noise. */
public final class Rounding {
  private static final MathContext TWO_DIGITS = new MathContext(2);

  private Rounding() {}

  /** Returns a value with two significant digits, such as 2,600,000 or 0.50. */
  public static String twoDigits(double value) {
    if (value == 0) {
      return "0";
    }
    BigDecimal rounded = BigDecimal.valueOf(value).round(TWO_DIGITS);
    int integerDigits = rounded.precision() - rounded.scale();
    int decimals = Math.max(0, TWO_DIGITS.getPrecision() - integerDigits);
    return String.format(Locale.ROOT, "%,." + decimals + "f", rounded);
  }
}
