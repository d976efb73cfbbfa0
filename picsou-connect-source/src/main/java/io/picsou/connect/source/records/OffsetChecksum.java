package io.picsou.connect.source.records;

import io.picsou.core.vouch.RunningChecksum;
import io.picsou.core.vouch.SenderOrigins;
import java.util.Map;
import java.util.Optional;

/**
 * The field of a source offset that holds the {@link RunningChecksum} of a log file.
 *
 * @param senders only a receiver has any
 */
public record OffsetChecksum(RunningChecksum checksum, SenderOrigins senders) {
  public static final String FIELD = "sum";

  /** Ignores a checksum that ends at another entry, because the offset has then been moved. */
  public static Optional<OffsetChecksum> of(Map<String, ?> offset) {
    return Optional.ofNullable((String) offset.get(FIELD))
        .map(OffsetChecksum::parse)
        .filter(stored -> stored.checksum.last() == OffsetFormat.sequence(offset));
  }

  private static OffsetChecksum parse(String text) {
    String[] parts = text.split(" ", 2);
    return new OffsetChecksum(
        RunningChecksum.parse(parts[0]), SenderOrigins.parse(parts.length == 2 ? parts[1] : ""));
  }

  /** Validates the value of the field. */
  public static boolean isValid(Object value) {
    try {
      return value instanceof String text && parse(text).checksum.origin() >= 0;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  @Override
  public String toString() {
    return (checksum + " " + senders).strip();
  }
}
