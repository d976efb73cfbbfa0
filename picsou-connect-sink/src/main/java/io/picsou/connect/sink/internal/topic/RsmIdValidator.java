package io.picsou.connect.sink.internal.topic;

import io.picsou.core.entry.EntryHeaders;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.connect.data.Values;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.header.Headers;

/** Checks that all records are entries of the same replicated state machine. */
final class RsmIdValidator {
  private String rsm;

  /**
   * @param rsm the id that the records must have; if empty, the first record tells
   */
  RsmIdValidator(String rsm) {
    this.rsm = rsm;
  }

  /** Whose entries the records are; empty if that is not known yet. */
  String rsm() {
    return rsm;
  }

  /** Says why a record's owner is refused, or null. A record that names none is accepted. */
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
   * Also accepts what the simple header converter makes of an id, such as 1 of 01. Topics without
   * the encoded id have only that, and sinks were set up to match it.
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

  /** The simple header converter gives bytes where it cannot parse a text. */
  private static String text(Object value) {
    return value instanceof byte[] bytes
        ? new String(bytes, StandardCharsets.UTF_8)
        : String.valueOf(value);
  }
}
