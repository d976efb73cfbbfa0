package io.picsou.etcd.client;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.picsou.etcd.client.connection.EtcdMember;
import io.picsou.etcd.client.watch.RevisionAssembler;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Reads the past events of a member, with a watch that is closed after the last one. */
final class PastEvents implements StreamObserver<WatchResponse> {
  private static final ByteString ALL = ByteString.copyFrom(new byte[1]);
  private static final int LIMIT_SECONDS = 60;

  private final BlockingQueue<Object> responses = new LinkedBlockingQueue<>();

  private PastEvents() {}

  static void read(EtcdMember member, long after, long last, Consumer<Event> taker) {
    PastEvents events = new PastEvents();
    StreamObserver<WatchRequest> requests = member.watch().watch(events);
    WatchCreateRequest.Builder create =
        WatchCreateRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).setStartRevision(after + 1);
    requests.onNext(
        WatchRequest.newBuilder()
            .setCreateRequest(RevisionAssembler.withFragments(create))
            .build());
    long next = after;
    boolean more = true;
    while (next < last || more) {
      WatchResponse response = events.next();
      for (Event event : response.getEventsList()) {
        next = event.getKv().getModRevision();
        taker.accept(event);
      }
      more = RevisionAssembler.isFragment(response);
    }
    // Just completing it would leave the watch open.
    requests.onError(Status.CANCELLED.asException());
  }

  private WatchResponse next() {
    try {
      Object response = responses.poll(LIMIT_SECONDS, TimeUnit.SECONDS);
      if (response instanceof WatchResponse events && !events.getCanceled()) {
        return events;
      }
      throw new IllegalStateException("no events, but " + response);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for events", e);
    }
  }

  @Override
  public void onNext(WatchResponse response) {
    responses.add(response);
  }

  @Override
  public void onError(Throwable failure) {
    responses.add(failure);
  }

  @Override
  public void onCompleted() {
    responses.add("the end");
  }
}
