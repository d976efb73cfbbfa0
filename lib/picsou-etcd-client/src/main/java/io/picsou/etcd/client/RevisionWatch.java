package io.picsou.etcd.client;

import io.picsou.rsm.RsmException;
import java.time.Duration;
import java.util.List;

/** Returns the revisions of a cluster in order. One thread uses it, but any thread may close it. */
public interface RevisionWatch extends AutoCloseable {
  /**
   * Returns the next complete revisions.
   *
   * @param last the last revision that was read
   * @return null if none arrives within the timeout, no member responds, or the watch is closed
   * @throws RsmException if the cluster refuses the watch, or if the revisions after the last one
   *     cannot be read any more
   */
  List<RevisionEvents> next(LastRevision last, Duration timeout) throws InterruptedException;

  /**
   * Returns the revision at which the latest watch overlapped what had been read before, with its
   * digest. Returns null if no watch has delivered that revision.
   */
  LastRevision joinedAt();

  @Override
  void close();
}
