package io.picsou.rsm.etcd.internal.capture;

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

  /** Returns the member's release, such as 3.6.4, or an empty string if it refuses to report it. */
  String version() throws InterruptedException;

  /** Replaces the watch with one that starts at a revision, or after the current one if it is 0. */
  void watch(long startRevision);

  /**
   * Returns the watch's next response, or null after the timeout. A quiet watch delivers a progress
   * notification periodically, at most once a second.
   */
  WatchResponse poll(Duration timeout) throws InterruptedException;

  /**
   * Switches to the next member after a failure, and backs off.
   *
   * @throws io.picsou.rsm.RsmException if retrying cannot help
   */
  void recover(Status failure) throws InterruptedException;
}
