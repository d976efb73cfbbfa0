package io.picsou.transport.internal.handshake;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.picsou.core.vouch.LogFingerprint;
import java.util.List;

/**
 * The field of a hello or a batch that holds a {@link LogFingerprint}. The schema only reserves its
 * number, because a declared field would add abstract methods to released interfaces.
 */
public final class FingerprintField {
  private static final int NUMBER = 18;

  private FingerprintField() {}

  public static LogFingerprint read(Message message) {
    List<ByteString> values = message.getUnknownFields().getField(NUMBER).getLengthDelimitedList();
    return values.isEmpty()
        ? LogFingerprint.UNKNOWN
        : LogFingerprint.fromBytes(values.get(0).asReadOnlyByteBuffer());
  }

  /** Returns the fields to add to a message. There are none for an unknown log. */
  public static UnknownFieldSet of(LogFingerprint fingerprint) {
    UnknownFieldSet.Builder fields = UnknownFieldSet.newBuilder();
    if (fingerprint.length() > 0) {
      fields.mergeLengthDelimitedField(NUMBER, ByteString.copyFrom(fingerprint.toBytes()));
    }
    return fields.build();
  }
}
