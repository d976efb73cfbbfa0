package io.picsou.rsm.etcd;

import io.picsou.rsm.RsmException;
import java.time.Duration;
import java.util.List;

/** Gives the revisions of a cluster in order. One thread uses it; any may close it. */
public interface RevisionWatch extends AutoCloseable {
  /**
   * The next complete revisions.
   *
   * @param last the last revision that was read
   * @return null if there are none within the timeout, no member answers, or this was closed
   * @throws LostPlaceException if the revisions behind the last one cannot be read any more
   * @throws RsmException if the cluster refuses to be read
   */
  List<RevisionEvents> next(LastRevision last, Duration timeout) throws InterruptedException;

  /**
   * The last revision that was read when a watch was opened, with its digest; null if no watch has
   * shown it.
   */
  LastRevision joinedAt();

  @Override
  void close();
}
