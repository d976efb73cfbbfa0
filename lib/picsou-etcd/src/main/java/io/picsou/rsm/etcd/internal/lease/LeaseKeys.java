package io.picsou.rsm.etcd.internal.lease;

import com.google.protobuf.ByteString;
import io.picsou.rsm.etcd.keys.KeyInterval;
import io.picsou.rsm.etcd.keys.KeyText;
import io.picsou.rsm.etcd.keys.ReservedKeys;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

/**
 * The keys in which one mirror or one log keeps its lease records on the standby.
 *
 * <pre>
 *   PREFIX key/KEY       a {@link LeaseRecord} for each leased key
 *   PREFIX ttl/NUMBER    a {@link TtlTable}; for one lease, the highest number counts
 *   PREFIX source/NAME   a {@link SourceFact}
 *   PREFIX promotion/    exists only during a promotion
 * </pre>
 *
 * @param prefix {@code picsou/mirror/picsou/leases/NAME/} or {@code picsou/applied/!leases/NAME/}
 */
public record LeaseKeys(ByteString prefix) {
  private static final ByteString OF_MIRRORS = ReservedKeys.MIRRORS.concat(utf8("picsou/leases/"));

  /** Sorts before the names of logs, so that one range request reads all checkpoints without it. */
  private static final String OF_LOGS = "!leases/";

  /** The keys that belong to a checkpoint, which is a mirror's or a sink's. */
  public static LeaseKeys of(ByteString checkpointKey, String appliedPrefix) {
    boolean mirror = isMirror(checkpointKey);
    ByteString parent = mirror ? ReservedKeys.MIRRORS : utf8(appliedPrefix);
    ByteString name =
        checkpointKey.startsWith(parent) ? checkpointKey.substring(parent.size()) : checkpointKey;
    ByteString root = mirror ? OF_MIRRORS : utf8(appliedPrefix + OF_LOGS);
    return new LeaseKeys(root.concat(utf8(KeyText.of(name).replace("/", "%2F") + "/")));
  }

  /** Whether a checkpoint is a mirror's. */
  public static boolean isMirror(ByteString checkpointKey) {
    return checkpointKey.startsWith(ReservedKeys.MIRRORS);
  }

  /** The prefixes of all lease records. There may be too many for one range request. */
  public static List<ByteString> roots(String appliedPrefix) {
    return List.of(OF_MIRRORS, utf8(appliedPrefix + OF_LOGS));
  }

  /** The keys under {@code etcd.applied.prefix}, without the lease records. */
  public static KeyInterval checkpoints(String appliedPrefix) {
    return new KeyInterval(
        KeyInterval.ofPrefix(utf8(appliedPrefix + OF_LOGS)).end(),
        KeyInterval.ofPrefix(utf8(appliedPrefix)).end());
  }

  /** The prefix of all {@link #record} keys. */
  public ByteString records() {
    return prefix.concat(utf8("key/"));
  }

  /** Where the lease of a key is recorded. */
  public ByteString record(ByteString key) {
    return records().concat(key);
  }

  /** The prefix of all {@link #table} keys. */
  public ByteString tables() {
    return prefix.concat(utf8("ttl/"));
  }

  /** The key of a TTL table. Tables sort by their numbers. */
  public ByteString table(long number) {
    return tables().concat(utf8(HexFormat.of().toHexDigits(number)));
  }

  /** The key of a fact about the source. */
  public ByteString fact(SourceFact fact) {
    return prefix.concat(utf8("source/" + fact.name().toLowerCase(Locale.ROOT)));
  }

  /** A key that a promotion uses. With an empty name, the prefix of all of them. */
  public ByteString promotion(String name) {
    return prefix.concat(utf8("promotion/" + name));
  }

  private static ByteString utf8(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
