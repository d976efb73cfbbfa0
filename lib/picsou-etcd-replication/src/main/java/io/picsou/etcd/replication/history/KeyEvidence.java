package io.picsou.etcd.replication.history;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.keys.Page;

/**
 * Collects what a comparison of a source with its copy shows about the source's history. The source
 * may be read at the checkpoint's revision or at any later one. Not thread-safe.
 */
public final class KeyEvidence {
  private final long checkpoint;
  private final boolean readAtCheckpoint;
  private final long newestCreated;
  private boolean losesWrites;
  private boolean losesKeys;
  private ByteString contradicting;
  private ByteString undeleted;
  private boolean hasLastChange;
  private boolean hasNewestKey;

  /**
   * Starts a comparison.
   *
   * @param checkpoint the source revision that the copy reflects
   * @param readAtCheckpoint whether the source is read at that revision
   * @param newestCreated the highest create revision that a replicated key without a lease has had
   *     at the source, or 0 if that is unknown
   */
  public KeyEvidence(long checkpoint, boolean readAtCheckpoint, long newestCreated) {
    this.checkpoint = checkpoint;
    this.readAtCheckpoint = readAtCheckpoint;
    this.newestCreated = newestCreated;
  }

  /**
   * Adds a key that at least one side has, and returns whether a resynchronization would discard a
   * value or undo a deletion there.
   *
   * @param source the key at the source, or null
   * @param copy the key in the copy, or null
   * @param upToDate whether the copy of this key is known to reflect the checkpoint's revision
   */
  public boolean add(Page.Item source, Page.Item copy, boolean upToDate) {
    boolean same = source != null && copy != null && source.value().equals(copy.value());
    boolean lost;
    if (copy == null) {
      lost = upToDate && source.created() <= checkpoint;
      if (lost && undeleted == null) {
        undeleted = source.suffix();
      }
    } else {
      lost = !same;
      losesKeys |= source == null;
      boolean unchanged = source == null ? readAtCheckpoint : source.revision() <= checkpoint;
      if (lost && upToDate && unchanged && contradicting == null) {
        contradicting = copy.suffix();
      }
      if (upToDate && source != null) {
        hasLastChange |= same && source.revision() == checkpoint;
        hasNewestKey |= source.created() == newestCreated;
      }
    }
    losesWrites |= lost;
    return lost;
  }

  /** Returns whether a resynchronization would delete keys of the copy. */
  public boolean losesKeys() {
    return losesKeys;
  }

  /** Returns whether {@link #add} has returned true for any key. */
  boolean losesWrites() {
    return losesWrites;
  }

  /**
   * Returns a key of the copy that differs although the source has not changed it since the
   * checkpoint, or null.
   */
  ByteString contradicting() {
    return contradicting;
  }

  /** Returns a key that the copy lacks although the source had it at the checkpoint, or null. */
  ByteString undeleted() {
    return undeleted;
  }

  /** Returns whether the source still has the write that the checkpoint's revision made. */
  boolean hasLastChange() {
    return hasLastChange;
  }

  /** Returns whether the source still has the key that was created last. */
  boolean hasNewestKey() {
    return hasNewestKey;
  }
}
