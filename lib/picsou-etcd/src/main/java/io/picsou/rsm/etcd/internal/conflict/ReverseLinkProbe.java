package io.picsou.rsm.etcd.internal.conflict;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.stub.StreamObserver;
import io.picsou.rsm.UnansweredException;
import io.picsou.rsm.etcd.EtcdCaller;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.internal.client.EtcdMember;
import io.picsou.rsm.etcd.internal.request.Requests;
import io.picsou.rsm.etcd.keys.KeyInterval;
import java.time.Duration;

/**
 * Finds out whether another log is read from the target. Only then clients of both clusters may
 * change the same keys. The sink writes a question, which the sources of the target see, and the
 * first one writes its log's name in its place. Not thread-safe.
 */
public final class ReverseLinkProbe {
  /** Behind the prefix of marks. */
  private static final String QUESTIONS = "readers/";

  private static final ByteString QUESTION = ByteString.copyFromUtf8("?");
  private static final String WHAT = "asking for sources of the target";
  private static final Duration PATIENCE = Duration.ofSeconds(10);
  private static final Duration SLICE = Duration.ofMillis(500);
  private static final long POLL_MILLIS = 20;

  private final EtcdCaller target;
  private final ByteString key;
  private boolean known;

  /** When the first question was written; 0 if none is open. */
  private long sinceNanos;

  ReverseLinkProbe(EtcdConfig config, EtcdCaller target, String rsmId) {
    this.target = target;
    this.key = ByteString.copyFromUtf8(config.appliedPrefix() + QUESTIONS + rsmId);
  }

  /** Whether a source has answered. */
  boolean known() {
    return known;
  }

  /** Asks the sources of the target; false if there are none. Fails while an answer may come. */
  boolean ask() throws InterruptedException {
    // A source that has just begun to listen has missed the question before.
    TxnRequest question = TxnRequest.newBuilder().addSuccess(Requests.put(key, QUESTION)).build();
    target.call(WHAT, question);
    long now = System.nanoTime();
    sinceNanos = sinceNanos == 0 ? now : sinceNanos;
    while (!known && System.nanoTime() - now < SLICE.toNanos()) {
      Thread.sleep(POLL_MILLIS);
      ByteString answer = target.get(WHAT, key, 0).getValue();
      known = !answer.isEmpty() && !answer.equals(QUESTION);
    }
    if (!known && System.nanoTime() - sinceNanos < PATIENCE.toNanos()) {
      throw new UnansweredException("no source of the target has answered yet");
    }
    sinceNanos = 0;
    return known;
  }

  /**
   * Tells the sinks of a cluster that a log is read from it, when they ask. It answers in the
   * threads of gRPC, also while nobody reads the log. One thread calls {@link #listen}.
   */
  public static final class Answers implements StreamObserver<WatchResponse> {
    private static final long PAUSE_NANOS = Duration.ofSeconds(2).toNanos();

    private final EtcdMember member;
    private final ByteString questions;
    private final ByteString log;
    private volatile boolean listening;
    private long triedNanos = System.nanoTime() - PAUSE_NANOS;

    public Answers(EtcdMember member, String appliedPrefix, String rsmId) {
      this.member = member;
      this.questions = ByteString.copyFromUtf8(appliedPrefix + QUESTIONS);
      this.log = ByteString.copyFromUtf8(rsmId);
    }

    /** Begins to listen, or does so again after any trouble. To be called often. */
    public void listen() {
      long now = System.nanoTime();
      if (listening || now - triedNanos < PAUSE_NANOS) {
        return;
      }
      triedNanos = now;
      listening = true;
      KeyInterval all = KeyInterval.ofPrefix(questions);
      member
          .watch()
          .watch(this)
          .onNext(
              WatchRequest.newBuilder()
                  .setCreateRequest(
                      WatchCreateRequest.newBuilder()
                          .setKey(all.requestKey())
                          .setRangeEnd(all.requestEnd()))
                  .build());
    }

    @Override
    public void onNext(WatchResponse response) {
      for (Event event : response.getEventsList()) {
        ByteString key = event.getKv().getKey();
        // A log that is applied to its own source is no neighbour.
        if (event.getKv().getValue().equals(QUESTION) && !key.equals(questions.concat(log))) {
          // If it is lost, the sink asks again.
          var unused = member.kvLater().txn(answer(key));
        }
      }
    }

    private TxnRequest answer(ByteString key) {
      return TxnRequest.newBuilder()
          .addCompare(
              Compare.newBuilder()
                  .setKey(key)
                  .setTarget(Compare.CompareTarget.VALUE)
                  .setResult(Compare.CompareResult.EQUAL)
                  .setValue(QUESTION))
          .addSuccess(Requests.put(key, log))
          .build();
    }

    @Override
    public void onError(Throwable failure) {
      listening = false;
    }

    @Override
    public void onCompleted() {
      listening = false;
    }
  }
}
