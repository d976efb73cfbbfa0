package io.picsou.etcd.client.scan;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.Page;

/**
 * Walks once over the keys of a source and a target. If a cluster compacts the revision that is
 * being read, the caller chooses later revisions, and the walk resumes at the next key. So it ends
 * even if it takes longer than the clusters keep their history. Not thread-safe.
 */
public final class ResumingComparison {
  /** Reads each page at the then current revision, which no compaction can remove. */
  public static final long CURRENT_REVISION = 0;

  private static final String ACTIVITY = "comparing keys";

  /** The keys of one cluster. */
  public interface Keys {
    /** Opens a reader that begins at a key, without the prefix that the reader strips. */
    Page.Reader open(long revision, ByteString fromSuffix);
  }

  /** Judges keys. */
  public interface Visitor {
    /** Returns false to stop before the cursor's key, at which the next run then begins. */
    boolean visit(MergeCursor key) throws InterruptedException;
  }

  /** Why a run has ended. */
  public enum End {
    FINISHED,
    STOPPED,
    COMPACTED
  }

  private final Keys source;
  private final Keys target;
  private final long expectedKeys;
  private final ProgressListener progress;
  private ByteString nextSuffix = ByteString.EMPTY;
  private long sourceKeys;

  /**
   * Creates a comparison without sending a request.
   *
   * @param expectedKeys about how many keys the source has
   */
  public ResumingComparison(
      Keys source, Keys target, long expectedKeys, ProgressListener progress) {
    this.source = source;
    this.target = target;
    this.expectedKeys = expectedKeys;
    this.progress = progress;
  }

  /** Returns a comparison that continues from the same key, and does not move this one. */
  public ResumingComparison fork() {
    ResumingComparison fork = new ResumingComparison(source, target, expectedKeys, progress);
    fork.nextSuffix = nextSuffix;
    fork.sourceKeys = sourceKeys;
    return fork;
  }

  /** Visits the remaining keys at the given revisions. The visitor may read these revisions too. */
  public End run(long sourceRevision, long targetRevision, Visitor visitor)
      throws InterruptedException {
    try {
      return walk(sourceRevision, targetRevision, visitor);
    } catch (HistoryUnavailableException e) {
      return End.COMPACTED;
    }
  }

  /** Visits the remaining keys as they are now. It never returns {@link End#COMPACTED}. */
  public End runAtCurrent(Visitor visitor) throws InterruptedException {
    return walk(CURRENT_REVISION, CURRENT_REVISION, visitor);
  }

  private End walk(long sourceRevision, long targetRevision, Visitor visitor)
      throws InterruptedException {
    MergeCursor keys =
        new MergeCursor(
            source.open(sourceRevision, nextSuffix), target.open(targetRevision, nextSuffix));
    boolean hasMore = keys.advance();
    while (hasMore && visitor.visit(keys)) {
      nextSuffix = KeyInterval.after(keys.suffix());
      sourceKeys += keys.takeCount();
      progress.onProgress(ACTIVITY, sourceKeys, expectedKeys);
      hasMore = keys.advance();
    }
    progress.onProgress(ACTIVITY, sourceKeys, sourceKeys);
    return hasMore ? End.STOPPED : End.FINISHED;
  }

  /** Returns how many of the visited keys the source has. */
  public long sourceKeys() {
    return sourceKeys;
  }
}
