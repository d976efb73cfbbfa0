package io.picsou.etcd.client.connection;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.function.IntFunction;

/**
 * The responses to requests that are sent together. A retry sends only those that have none,
 * because a proxy that limits its rate or the requests of a connection would never pass all at
 * once. Not thread-safe.
 */
final class ConcurrentRequests<A> {
  private final int count;
  private final List<ListenableFuture<A>> responses = new ArrayList<>();

  ConcurrentRequests(int count) {
    this.count = count;
  }

  /**
   * Sends each request that has not succeeded yet.
   *
   * @param send sends the request with an index
   * @return all responses in order, or the first failure once every request has ended
   */
  ListenableFuture<List<A>> send(IntFunction<ListenableFuture<A>> send) {
    for (int i = 0; i < count; i++) {
      if (i == responses.size()) {
        responses.add(send.apply(i));
      } else if (!hasSucceeded(responses.get(i))) {
        responses.set(i, send.apply(i));
      }
    }
    List<ListenableFuture<A>> attempt = List.copyOf(responses);
    // Futures.allAsList would log when several requests fail.
    return Futures.whenAllComplete(attempt)
        .call(
            () -> {
              List<A> done = new ArrayList<>();
              for (ListenableFuture<A> each : attempt) {
                done.add(Futures.getDone(each));
              }
              return done;
            },
            MoreExecutors.directExecutor());
  }

  /** Returns how many requests have succeeded. */
  long successes() {
    return responses.stream().filter(ConcurrentRequests::hasSucceeded).count();
  }

  private static boolean hasSucceeded(ListenableFuture<?> response) {
    if (!response.isDone()) {
      return false;
    }
    try {
      Futures.getDone(response);
      return true;
    } catch (ExecutionException | CancellationException e) {
      return false;
    }
  }
}
