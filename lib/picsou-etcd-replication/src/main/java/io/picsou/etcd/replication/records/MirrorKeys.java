package io.picsou.etcd.replication.records;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.ReservedKeys;
import java.util.List;

/**
 * The keys in which one mirror keeps its state in a cluster. Immutable.
 *
 * @param prefix the prefix of the mirrored keys in that cluster
 */
public record MirrorKeys(ByteString prefix) implements StateKeys {
  /** The checkpoints of all mirrors. */
  public static final KeyIntervals CHECKPOINTS =
      KeyIntervals.ofPrefixes(List.of(ReservedKeys.MIRRORS)).without(directory(""));

  /**
   * The prefix of the role records of mirrors. Mirrors and sinks each store role records next to
   * their checkpoints, because no release replicates those prefixes, and their etcd users already
   * have access to them.
   */
  public static final ByteString ROLES = directory("role/");

  /** Returns the key that holds the {@link MirrorCheckpoint}. */
  @Override
  public ByteString checkpoint() {
    return ReservedKeys.MIRRORS.concat(prefix);
  }

  @Override
  public ByteString role() {
    return ROLES.concat(prefix);
  }

  @Override
  public ByteString scanned() {
    return directory("begun/").concat(prefix);
  }

  /** Returns the key that holds the evidence of the source's history. */
  public ByteString history() {
    return directory("history/").concat(prefix);
  }

  @Override
  public ByteString floor() {
    return directory("floor/").concat(prefix);
  }

  @Override
  public ByteString rewrite() {
    return directory("rewrite/").concat(prefix);
  }

  @Override
  public ByteString superseded() {
    return directory("superseded/").concat(prefix);
  }

  private static ByteString directory(String name) {
    return ReservedKeys.MIRRORS.concat(ByteString.copyFromUtf8("picsou/" + name));
  }
}
