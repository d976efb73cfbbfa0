package io.picsou.etcd.client.watch;

import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchProgressRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.picsou.etcd.client.RevisionEvents;
import io.picsou.etcd.client.connection.EtcdMember;
import io.picsou.etcd.client.keys.KeyInterval;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;

/**
 * One gRPC watch on a member, from a revision until its first failure. It never reconnects. It
 * buffers only a few megabytes, so a slow consumer causes backpressure on etcd instead of filling
 * the heap. One thread polls it, but any thread may call {@link #close}.
 *
 * <p>etcd sends old revisions from its store in batches, and new ones as they happen. It reports a
 * compaction only if a batch starts <em>before</em> the compacted revision. A batch that starts
 * exactly there may silently lack deletes. The watch therefore starts one revision early, and only
 * its first batch from the store is trusted. A later batch needs a new stream.
 */
public final class WatchStream implements AutoCloseable {
  /**
   * No further response is requested while this much is buffered. It is the default size of one
   * poll.
   */
  private static final long MAX_BUFFERED_BYTES = 4 << 20;

  /** The estimated memory that a parsed response or event needs in addition to its encoded size. */
  private static final int OVERHEAD_BYTES = 200;

  /** How many old revisions etcd sends at a time. */
  public static final long BATCH_REVISIONS = 1000;

  /** The first revision with events. It has no deletes that could be missing. */
  private static final long FIRST_WRITE = 2;

  private static final KeyInterval ALL_KEYS = new KeyInterval(ByteString.EMPTY, ByteString.EMPTY);

  /** A response, or else the way the stream ended. */
  public record Signal(WatchResponse response, Status end) {}

  private final long from;
  private final KeyInterval keys;
  private final RevisionAssembler assembler = new RevisionAssembler();
  // Bounded by flow control, because responses are requested one by one, and only below the limit.
  private final BlockingQueue<Signal> signals = new LinkedBlockingQueue<>();
  private volatile ClientCallStreamObserver<WatchRequest> call;
  private volatile boolean closed;
  private final AtomicLong bufferedBytes = new AtomicLong();
  private boolean created;
  private boolean firstBatchDone;
  private boolean withinBatch;
  private long end;
  private long raftTerm;

  /** Opens a watch on all keys from a revision onwards. It also delivers the revision before. */
  WatchStream(EtcdMember member, long from) {
    this(member, from, ALL_KEYS, UnaryOperator.identity());
  }

  /** Opens a watch on one key range, with a request that the caller adjusts. */
  public WatchStream(
      EtcdMember member,
      long from,
      KeyInterval keys,
      UnaryOperator<WatchCreateRequest.Builder> adjust) {
    this.from = from;
    this.keys = keys;
    this.end = start() + BATCH_REVISIONS;
    // The receiver never blocks. On another thread, each response would cost two context switches
    // before the next one is read, which is slower than etcd writes on a busy machine.
    member.watch().withExecutor(MoreExecutors.directExecutor()).watch(new Receiver());
    call.onNext(WatchRequest.newBuilder().setCreateRequest(adjust.apply(request())).build());
  }

  private WatchCreateRequest.Builder request() {
    WatchCreateRequest.Builder request =
        WatchCreateRequest.newBuilder()
            .setKey(keys.requestKey())
            .setRangeEnd(keys.requestEnd())
            .setStartRevision(start());
    return RevisionAssembler.withFragments(request);
  }

  private long start() {
    return Math.max(FIRST_WRITE, from - 1);
  }

  /** Returns whether this stream can be trusted to deliver the revision. */
  boolean covers(long revision) {
    return from <= revision && revision < end;
  }

  /** Returns the first revision that must come from another stream, as far as is known now. */
  long end() {
    return end;
  }

  /** Returns whether etcd's confirmation of the watch has been polled. */
  public boolean created() {
    return created;
  }

  /**
   * Returns the next response, or the end of the stream, after which the caller must close it.
   * Returns null on a timeout.
   */
  public Signal poll(Duration timeout) throws InterruptedException {
    Signal signal = signals.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
    if (signal == null || signal.response() == null) {
      return signal;
    }
    WatchResponse response = signal.response();
    created = true;
    release(response);
    if (response.getCanceled() && !isFromCluster(response)) {
      // A proxy has refused the watch.
      return new Signal(null, WatchErrors.cancelled(response));
    }
    long term = response.getHeader().getRaftTerm();
    if (term != 0 && term < raftTerm) {
      // A proxy keeps the stream open while its cluster is restored, which resets the term.
      return new Signal(null, Status.ABORTED.withDescription("the Raft term has decreased"));
    }
    raftTerm = Math.max(raftTerm, term);
    return signal;
  }

  /**
   * Returns whether a response has a header from etcd. A proxy that adds a watch to one that it
   * already has confirms it with a header of its own, which describes no cluster.
   */
  public static boolean isFromCluster(WatchResponse response) {
    return !response.getCreated() || response.getHeader().getClusterId() != 0;
  }

  /** Resumes the stream if the removal of a response takes the buffer below its limit. */
  private void release(WatchResponse response) {
    long bytes = memoryBytes(response);
    long before = bufferedBytes.getAndAdd(-bytes);
    if (before >= MAX_BUFFERED_BYTES && before - bytes < MAX_BUFFERED_BYTES) {
      call.request(1);
    }
  }

  private static long memoryBytes(WatchResponse response) {
    return response.getSerializedSize() + OVERHEAD_BYTES * (1L + response.getEventsCount());
  }

  /** Requests a progress notification, which is a response without events. */
  public void requestProgress() {
    call.onNext(
        WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build());
  }

  /** Returns how many signals wait to be polled. */
  int buffered() {
    return signals.size();
  }

  /** Returns the revisions that a polled response completes, for a watch on all keys. */
  public List<RevisionEvents> assemble(WatchResponse response) {
    if (response.getEventsCount() == 0) {
      return List.of();
    }
    long newest = response.getHeader().getRevision();
    if (firstBatchDone && !withinBatch && revision(response, 0) < newest) {
      // The reader has fallen behind, so etcd is sending batches from its store again.
      end = from;
      return List.of();
    }
    withinBatch = RevisionAssembler.isFragment(response);
    if (!withinBatch) {
      long last = revision(response, response.getEventsCount() - 1);
      end = last < newest ? last + 1 : Long.MAX_VALUE;
      firstBatchDone = true;
    }
    return assembler.add(response);
  }

  /** See {@link RevisionAssembler#unfinished}. */
  RevisionEvents unfinished() {
    return assembler.unfinished();
  }

  private static long revision(WatchResponse response, int event) {
    return response.getEvents(event).getKv().getModRevision();
  }

  @Override
  public void close() {
    closed = true;
    // On a dead connection gRPC cannot cancel the call, and would retain the unrequested responses.
    call.request(Integer.MAX_VALUE);
    call.cancel("the reader does not need this watch any longer", null);
  }

  private final class Receiver implements ClientResponseObserver<WatchRequest, WatchResponse> {
    @Override
    public void beforeStart(ClientCallStreamObserver<WatchRequest> started) {
      call = started;
      started.disableAutoRequestWithInitial(1);
    }

    @Override
    public void onNext(WatchResponse response) {
      if (!closed) {
        boolean hasRoom = bufferedBytes.addAndGet(memoryBytes(response)) < MAX_BUFFERED_BYTES;
        signals.add(new Signal(response, null));
        if (hasRoom) {
          call.request(1);
        }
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
