package io.picsou.rsm.etcd.internal.watch;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchProgressRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.picsou.rsm.etcd.RevisionEvents;
import io.picsou.rsm.etcd.internal.client.EtcdMember;
import io.picsou.rsm.etcd.keys.KeyInterval;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * One watch over a member's whole key space, from a revision on, until anything goes wrong; it
 * never resumes by itself. It takes only a few responses that nobody has polled, so a slow consumer
 * is felt by etcd and not by the heap. One thread polls; {@link #close} may come from any thread.
 *
 * <p>etcd sends old revisions from its store in batches, new ones as they come. It says that
 * revisions were compacted only if a batch begins <em>before</em> the compacted revision. A batch
 * that begins exactly there may lack deletes. So the watch begins one revision early, and only its
 * first batch from the store counts.
 */
public final class WatchStream implements AutoCloseable {
  /** How many responses may wait here: the word that the watch exists, and one with events. */
  private static final int AHEAD = 2;

  /** How many may wait while they are small, as those with single new revisions are. */
  private static final int SMALL_AHEAD = 16;

  private static final int SMALL_BYTES = 64 << 10;

  /** How many old revisions etcd sends at a time. */
  private static final long BATCH = 1000;

  /** The first revision with events. It has no deletes that could be missing. */
  private static final long FIRST_WRITE = 2;

  private static final KeyInterval ALL_KEYS = new KeyInterval(ByteString.EMPTY, ByteString.EMPTY);

  /** A response, or else the way the stream ended. */
  public record Signal(WatchResponse response, Status end) {}

  private final long from;
  private final KeyInterval keys;
  private final RevisionAssembler assembler = new RevisionAssembler();
  // Bounded by flow control: responses are asked for one by one as they are polled.
  private final BlockingQueue<Signal> signals = new LinkedBlockingQueue<>();
  private volatile ClientCallStreamObserver<WatchRequest> call;
  private volatile boolean closed;
  private int asked = AHEAD;
  private boolean created;
  private boolean served;
  private boolean withinBatch;
  private long end;

  /** Opens a watch for a revision and those after it; it shows the one before as well. */
  WatchStream(EtcdMember member, long from) {
    this(member, from, ALL_KEYS);
  }

  /** As the other constructor, but shows the changes of some keys only. */
  public WatchStream(EtcdMember member, long from, KeyInterval keys) {
    this.from = from;
    this.keys = keys;
    this.end = start() + BATCH;
    member.watch().watch(new Receiver());
    call.onNext(WatchRequest.newBuilder().setCreateRequest(request()).build());
  }

  private WatchCreateRequest.Builder request() {
    WatchCreateRequest.Builder request =
        WatchCreateRequest.newBuilder()
            .setKey(keys.requestKey())
            .setRangeEnd(keys.requestEnd())
            .setStartRevision(start());
    return RevisionAssembler.request(request);
  }

  private long start() {
    return Math.max(FIRST_WRITE, from - 1);
  }

  /** Whether this watch is the one to get a revision from. */
  boolean covers(long revision) {
    return from <= revision && revision < end;
  }

  /** The first revision that has to come from another watch, as far as is known now. */
  long end() {
    return end;
  }

  /** Whether etcd has confirmed the watch, as far as polled. */
  public boolean created() {
    return created;
  }

  /** The next response or the end, which comes once; null if the time is up. */
  public Signal poll(Duration timeout) throws InterruptedException {
    Signal signal = signals.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
    if (signal != null && signal.response() != null) {
      created = true;
      asked--;
      askFor(signal.response().getSerializedSize() < SMALL_BYTES ? SMALL_AHEAD : AHEAD);
    }
    return signal;
  }

  /** Asks for so many responses that half of the limit is under way at least. */
  private void askFor(int limit) {
    if (asked <= limit / 2) {
      call.request(limit - asked);
      asked = limit;
    }
  }

  /** Asks how far etcd has got; it answers without events. */
  public void askProgress() {
    call.onNext(
        WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build());
  }

  /** The revisions that are complete with a polled response. */
  public List<RevisionEvents> complete(WatchResponse response) {
    if (response.getEventsCount() == 0) {
      return List.of();
    }
    long newest = response.getHeader().getRevision();
    if (keys.equals(ALL_KEYS) && served && !withinBatch && revision(response, 0) < newest) {
      // The reader was too slow for new revisions, and etcd has turned to its store again.
      end = from;
      return List.of();
    }
    withinBatch = RevisionAssembler.continues(response);
    if (!withinBatch) {
      long last = revision(response, response.getEventsCount() - 1);
      end = last < newest ? last + 1 : Long.MAX_VALUE;
      served = true;
    }
    return assembler.add(response);
  }

  private static long revision(WatchResponse response, int event) {
    return response.getEvents(event).getKv().getModRevision();
  }

  @Override
  public void close() {
    closed = true;
    // gRPC cannot cancel on a connection that is gone, and would keep what was not asked for.
    call.request(Integer.MAX_VALUE);
    call.cancel("the reader does not need this watch any longer", null);
  }

  private final class Receiver implements ClientResponseObserver<WatchRequest, WatchResponse> {
    @Override
    public void beforeStart(ClientCallStreamObserver<WatchRequest> started) {
      call = started;
      started.disableAutoRequestWithInitial(AHEAD);
    }

    @Override
    public void onNext(WatchResponse response) {
      if (!closed) {
        signals.add(new Signal(response, null));
      }
    }

    @Override
    public void onError(Throwable failure) {
      signals.add(new Signal(null, Status.fromThrowable(failure)));
    }

    @Override
    public void onCompleted() {
      signals.add(new Signal(null, Status.UNAVAILABLE.withDescription("etcd ended the watch")));
    }
  }
}
