package io.picsou.etcd.client.keys;

import com.google.protobuf.ByteString;
import java.util.List;

/**
 * The keys that are never replicated, because mirrors and connectors keep their state in them.
 * Immutable.
 *
 * @param logs the prefix of the connectors' keys, which is {@code etcd.applied.prefix}
 */
public record ReservedKeys(ByteString logs) {
  /** The prefix of the mirrors' keys. */
  public static final ByteString MIRRORS = ByteString.copyFromUtf8("picsou/mirror/");

  /** The part of a snapshot marker's key between {@link #logs} and the name of the log. */
  public static final String MARKERS = "snapshot/";

  /**
   * Returns whether a value has the form of a sink's checkpoint, which is a decimal sequence
   * number.
   */
  public static boolean isSequence(ByteString value) {
    return value.toStringUtf8().matches("0|[1-9][0-9]{0,18}");
  }

  /** Returns the reserved keys for a value of {@code etcd.applied.prefix}. */
  public static ReservedKeys of(String appliedPrefix) {
    return new ReservedKeys(ByteString.copyFromUtf8(appliedPrefix));
  }

  /** Returns the prefixes of the reserved keys. */
  public List<ByteString> prefixes() {
    return List.of(logs, MIRRORS);
  }

  /** Returns whether a key is reserved. */
  public boolean contains(ByteString key) {
    return key.startsWith(logs) || key.startsWith(MIRRORS);
  }
}
