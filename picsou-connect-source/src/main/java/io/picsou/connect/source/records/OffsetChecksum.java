package io.picsou.connect.source.records;

import io.picsou.core.vouch.RunningChecksum;
import java.util.Map;
import java.util.Optional;

/** The field of a source offset that holds the {@link RunningChecksum} of a log file. */
public final class OffsetChecksum {
  public static final String FIELD = "sum";

  private OffsetChecksum() {}

  /** Ignores a checksum that ends at another entry, because the offset has then been moved. */
  public static Optional<RunningChecksum> of(Map<String, ?> offset) {
    return Optional.ofNullable((String) offset.get(FIELD))
        .map(RunningChecksum::parse)
        .filter(checksum -> checksum.last() == OffsetFormat.sequence(offset));
  }

  /** Validates the value of the field. */
  public static boolean isValid(Object value) {
    try {
      return value instanceof String text && RunningChecksum.parse(text).origin() >= 0;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }
}
