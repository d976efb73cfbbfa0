package io.picsou.etcd.client.watch;

import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;

/**
 * Reads and watches one prefix on one member. After a {@link StatusRuntimeException} from any
 * method, the caller must call {@link #recover} and open a new watch.
 */
public interface Connection {
  /** Reads keys. Returns null if the request's revision is compacted. */
  RangeResponse range(RangeRequest request);

  /** Returns whether the member has compacted changes after a revision. */
  boolean isCompactedAfter(long revision);

  /** Returns the member's release, such as 3.6.4, or an empty string if it refuses to report it. */
  String version() throws InterruptedException;

  /** Replaces the watch with one that starts at a revision, or after the current one if it is 0. */
  void watch(long startRevision);

  /**
   * Returns the watch's next response, or null after the timeout. A quiet watch delivers a progress
   * notification periodically, at most once a second, unless it runs through a proxy.
   */
  WatchResponse poll(Duration timeout) throws InterruptedException;

  /** Returns how many responses have arrived that {@link #poll} has not returned yet. */
  int buffered();

  /** Returns whether the watch may miss events from now on, although it has not failed. */
  boolean isStale();

  /**
   * Switches to the next member after a failure, and backs off.
   *
   * @throws io.picsou.rsm.RsmException if retrying cannot help
   */
  void recover(Status failure) throws InterruptedException;
}
