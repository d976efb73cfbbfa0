package io.picsou.lab.bench.grid;

import io.picsou.lab.bench.grid.Graph.Y;
import io.picsou.lab.bench.grid.PointResult.Kind;
import io.picsou.lab.bench.grid.Report.Section;
import io.picsou.lab.bench.grid.Report.Value;
import java.util.Locale;
import java.util.Optional;

/** Formats the numbers in the report's tables. */
final class Figures {
  private static final String ATA = "ATA";

  private Figures() {}

  /** Formats a value with the precision that suits its unit and size. */
  static String rate(Y y, double value) {
    if (y == Y.COPIES) {
      return format("%,.2f", value);
    } else if (y == Y.MEGABYTES) {
      return format("%,.1f", value);
    }
    return format(value < 100 ? "%,.1f" : "%,.0f", value);
  }

  /**
   * Formats a value as a multiple of ATA's. Returns nothing for ATA itself, or if ATA has no value.
   */
  static Optional<String> toAta(Section section, Kind kind, String label, Value value) {
    if (label.equals(ATA)) {
      return Optional.empty();
    }
    return section
        .value(ATA, kind, value.x())
        .map(ata -> format("%.2f×", value.median() / ata.median()));
  }

  static String format(String format, Object... arguments) {
    return String.format(Locale.ROOT, format, arguments);
  }
}
