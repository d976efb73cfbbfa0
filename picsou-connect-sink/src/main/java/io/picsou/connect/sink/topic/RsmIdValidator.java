package io.picsou.connect.sink.topic;

import io.picsou.core.entry.EntryHeaders;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.connect.data.Values;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.header.Headers;

/** Checks that all records come from the same replicated state machine. */
final class RsmIdValidator {
  private String rsm;

  /**
   * @param rsm the state machine ID that the records must have; if it is empty, the first record
   *     sets it
   */
  RsmIdValidator(String rsm) {
    this.rsm = rsm;
  }

  /** Returns the expected ID, or an empty string if it is still unknown. */
  String rsm() {
    return rsm;
  }

  /** Returns the reason to reject a record, or null. A record without an ID is accepted. */
  String check(Headers headers) {
    Header encoded = headers.lastWithName(EntryHeaders.RSM_ENCODED);
    Header plain = headers.lastWithName(EntryHeaders.RSM);
    if (encoded == null && plain == null) {
      return null;
    }
    String found;
    try {
      found =
          encoded == null ? text(plain.value()) : EntryHeaders.idFromText(text(encoded.value()));
    } catch (IllegalArgumentException e) {
      return "has a wrong header " + EntryHeaders.RSM_ENCODED + ": " + e.getMessage();
    }
    if (rsm.isEmpty()) {
      rsm = found;
    }
    return isSame(found, encoded != null) ? null : mismatch(found);
  }

  /**
   * Also accepts an ID in the form that SimpleHeaderConverter gives it, such as 1 for 01. Older
   * topics have no encoded ID, and their sinks may be configured with the converted form.
   */
  private boolean isSame(String found, boolean isExact) {
    if (found.equals(rsm)) {
      return true;
    }
    return isExact ? converted(found).equals(rsm) : converted(rsm).equals(found);
  }

  private String mismatch(String found) {
    return "is of the replicated state machine '%s', but this connector replicates '%s'. Check the"
            .formatted(found, rsm)
        + " settings topics, rsm.id and picsou.sending.cluster";
  }

  private static String converted(String id) {
    try {
      return text(Values.parseString(id).value());
    } catch (DataException | NullPointerException notParsed) {
      return id;
    }
  }

  /** SimpleHeaderConverter returns bytes if it cannot parse the text. */
  private static String text(Object value) {
    return value instanceof byte[] bytes
        ? new String(bytes, StandardCharsets.UTF_8)
        : String.valueOf(value);
  }
}
