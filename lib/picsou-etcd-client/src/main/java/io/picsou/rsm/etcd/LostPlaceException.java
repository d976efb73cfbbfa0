package io.picsou.rsm.etcd;

import io.picsou.rsm.etcd.internal.client.HistoryUnavailableException;

/**
 * Thrown by the deprecated types when a revision cannot be read, because it was compacted or the
 * cluster was restored, wiped or replaced.
 *
 * @deprecated Catch {@link io.picsou.rsm.RsmException}.
 */
@Deprecated
public final class LostPlaceException extends HistoryUnavailableException {
  private static final long serialVersionUID = 1L;

  public static final String REWRITTEN = HistoryUnavailableException.REWRITTEN;

  public LostPlaceException(String reason, String message) {
    super(reason, message);
  }

  public LostPlaceException(String reason, String message, boolean sameCluster) {
    super(reason, message, sameCluster);
  }

  interface Call<T> {
    T call() throws InterruptedException;
  }

  interface Action {
    void run() throws InterruptedException;
  }

  /** Calls an implementation, and reports unavailable history with the released type. */
  static <T> T call(Call<T> call) throws InterruptedException {
    try {
      return call.call();
    } catch (HistoryUnavailableException e) {
      LostPlaceException released =
          new LostPlaceException(e.reason(), e.getMessage(), e.isSameCluster());
      released.setStackTrace(e.getStackTrace());
      throw released;
    }
  }

  static void run(Action action) throws InterruptedException {
    call(() -> {
      action.run();
      return null;
    });
  }
}
