package io.picsou.etcd.replication.lease;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The stored lease of one key: {@code v1 lease=694d81 created=812}. It is written in the
 * transaction that writes the key, so it is stale if the key has a higher mod revision.
 *
 * @param savedValue normally null. If a promotion deletes the key to create it again, it saves the
 *     key's value here, after {@code value=}, so that an interruption cannot lose it
 */
public record LeaseRecord(KeyLease lease, ByteString savedValue) {
  private static final int MAX_HEAD_BYTES = 64;
  private static final Pattern HEAD =
      Pattern.compile("v1 lease=([0-9a-f]{1,16}) created=([0-9]{1,18})( value=|\\z)");

  /** Returns the stored form. */
  public ByteString encode() {
    String head = "v1 lease=" + Long.toHexString(lease.id()) + " created=" + lease.created();
    return savedValue == null
        ? ByteString.copyFromUtf8(head)
        : ByteString.copyFromUtf8(head + " value=").concat(savedValue);
  }

  /** Parses a stored value. Returns null if it is not a valid lease record. */
  public static LeaseRecord decode(ByteString value) {
    ByteString start = value.substring(0, Math.min(value.size(), MAX_HEAD_BYTES));
    Matcher head = HEAD.matcher(start.toString(ISO_8859_1));
    if (!head.lookingAt()) {
      return null;
    }
    KeyLease lease =
        new KeyLease(Long.parseUnsignedLong(head.group(1), 16), Long.parseLong(head.group(2)));
    ByteString saved = head.group(3).isEmpty() ? null : value.substring(head.end());
    return lease.exists() ? new LeaseRecord(lease, saved) : null;
  }
}
