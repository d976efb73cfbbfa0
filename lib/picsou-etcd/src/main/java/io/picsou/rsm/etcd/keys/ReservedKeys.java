package io.picsou.rsm.etcd.keys;

import com.google.protobuf.ByteString;
import java.util.List;

/**
 * Keys that are never copied: marks of mirrors, and what sources and sinks of logs keep. Immutable.
 *
 * @param logs what those of logs begin with
 */
public record ReservedKeys(ByteString logs) {
  /** What marks of mirrors begin with. */
  public static final ByteString MIRRORS = ByteString.copyFromUtf8("picsou/mirror/");

  /** Between {@link #logs} and the name of a log in the key of its snapshots' marker. */
  public static final String MARKERS = "snapshot/";

  /** Whether a value has the form of the mark in which a sink keeps the last sequence. */
  public static boolean isSequence(ByteString value) {
    return value.toStringUtf8().matches("0|[1-9][0-9]{0,18}");
  }

  /** Those of a cluster with an {@code etcd.applied.prefix}. */
  public static ReservedKeys of(String appliedPrefix) {
    return new ReservedKeys(ByteString.copyFromUtf8(appliedPrefix));
  }

  /** What they begin with. */
  public List<ByteString> prefixes() {
    return List.of(logs, MIRRORS);
  }

  /** Whether a key is one of them. */
  public boolean contains(ByteString key) {
    return key.startsWith(logs) || key.startsWith(MIRRORS);
  }
}
