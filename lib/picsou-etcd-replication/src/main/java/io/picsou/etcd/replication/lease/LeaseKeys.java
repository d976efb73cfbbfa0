package io.picsou.etcd.replication.lease;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.etcd.client.keys.ReservedKeys;
import java.util.HexFormat;
import java.util.Locale;

/**
 * The keys in which one mirror or one log keeps its lease records on the standby.
 *
 * <pre>
 *   PREFIX key/KEY       a {@link LeaseRecord} for each leased key
 *   PREFIX ttl/NUMBER    a {@link TtlTable}; a higher number overrides a lower one
 *   PREFIX source/NAME   a {@link SourceFact}
 *   PREFIX promotion/    exists only during a promotion
 * </pre>
 *
 * @param prefix {@code picsou/mirror/picsou/leases/NAME/} or {@code picsou/applied/!leases/NAME/}
 */
public record LeaseKeys(ByteString prefix) {
  private static final ByteString MIRROR_ROOT = ReservedKeys.MIRRORS.concat(utf8("picsou/leases/"));

  /**
   * The "!" sorts before the names of logs, so that one range request can read all checkpoints and
   * skip the lease records.
   */
  private static final String SINK_DIRECTORY = "!leases/";

  /** Returns the lease keys of the mirror or sink that has the given checkpoint. */
  public static LeaseKeys of(ByteString checkpointKey, String appliedPrefix) {
    boolean mirror = isMirror(checkpointKey);
    ByteString parent = mirror ? ReservedKeys.MIRRORS : utf8(appliedPrefix);
    ByteString name =
        checkpointKey.startsWith(parent) ? checkpointKey.substring(parent.size()) : checkpointKey;
    ByteString root = mirror ? MIRROR_ROOT : utf8(appliedPrefix + SINK_DIRECTORY);
    return new LeaseKeys(root.concat(utf8(KeyText.of(name).replace("/", "%2F") + "/")));
  }

  /** Returns whether a checkpoint belongs to a mirror rather than a sink. */
  public static boolean isMirror(ByteString checkpointKey) {
    return checkpointKey.startsWith(ReservedKeys.MIRRORS);
  }

  /**
   * Returns the keys under {@code etcd.applied.prefix} that sort after the lease records. These
   * include the checkpoints of all sinks.
   */
  public static KeyInterval checkpoints(String appliedPrefix) {
    return new KeyInterval(
        KeyInterval.ofPrefix(utf8(appliedPrefix + SINK_DIRECTORY)).end(),
        KeyInterval.ofPrefix(utf8(appliedPrefix)).end());
  }

  /** Returns the prefix of all {@link #record} keys. */
  public ByteString records() {
    return prefix.concat(utf8("key/"));
  }

  /** Returns the key of the {@link LeaseRecord} for a replicated key. */
  public ByteString record(ByteString key) {
    return records().concat(key);
  }

  /** Returns the prefix of all {@link #table} keys. */
  public ByteString tables() {
    return prefix.concat(utf8("ttl/"));
  }

  /** Returns the key of a TTL table. Tables sort by their numbers. */
  public ByteString table(long number) {
    return tables().concat(utf8(HexFormat.of().toHexDigits(number)));
  }

  /** Returns the key of a fact about the source. */
  public ByteString fact(SourceFact fact) {
    return prefix.concat(utf8("source/" + fact.name().toLowerCase(Locale.ROOT)));
  }

  /** Returns a temporary key of a promotion. The empty name gives the prefix of all such keys. */
  public ByteString promotion(String name) {
    return prefix.concat(utf8("promotion/" + name));
  }

  private static ByteString utf8(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
