package io.picsou.etcd.replication.conflict;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.picsou.common.Timer;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.EtcdMember;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.rsm.UnansweredException;
import java.time.Duration;
import java.util.List;

/**
 * Detects two-way replication, in which another log is read from the sink's target. Foreign writes
 * to replicated keys are expected only in that case.
 *
 * <p>The sink writes a probe key to the target. Each source task of that cluster that is declared
 * as two-way runs a {@link Responder}, and the first one to see the probe replaces its value with
 * the name of its own log. Not thread-safe.
 */
public final class ReverseLinkProbe {
  /** Follows {@code etcd.applied.prefix} in the probe key. */
  private static final String PROBE_PREFIX = "readers/";

  private static final ByteString PROBE = ByteString.copyFromUtf8("?");
  private static final String WHAT = "asking for sources of the target";
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration WAIT_PER_CALL = Duration.ofMillis(500);
  private static final long POLL_MILLIS = 20;

  private final EtcdCaller target;
  private final ByteString key;
  private boolean detected;

  /** Runs from the first unanswered probe, or is null. */
  private Timer unanswered;

  ReverseLinkProbe(EtcdConfig config, EtcdCaller target, String rsmId) {
    this.target = target;
    this.key = ByteString.copyFromUtf8(config.appliedPrefix() + PROBE_PREFIX + rsmId);
  }

  /** Whether a source has answered. */
  boolean isDetected() {
    return detected;
  }

  /**
   * Writes a probe. Returns true if a source task has answered, and false if none has within 10
   * seconds.
   *
   * @throws UnansweredException if there is no answer yet, but the timeout has not expired. The
   *     caller then repeats the call.
   */
  boolean probe() throws InterruptedException {
    // Write the probe on every call, because a source that has just started missed the earlier
    // ones.
    target.call(WHAT, Requests.txn(List.of(Requests.put(key, PROBE))));
    if (unanswered == null) {
      unanswered = Timer.start(TIMEOUT);
    }
    Timer call = Timer.start(WAIT_PER_CALL);
    while (!detected && !call.isExpired()) {
      Thread.sleep(POLL_MILLIS);
      ByteString answer = target.get(WHAT, key, 0).getValue();
      detected = !answer.isEmpty() && !answer.equals(PROBE);
    }
    if (!detected && !unanswered.isExpired()) {
      throw new UnansweredException("no source task that reads the target has answered yet");
    }
    unanswered = null;
    return detected;
  }

  /**
   * The source's side, which answers the probes of sinks. It runs in gRPC's threads, so it also
   * answers while nobody polls the log. Only one thread may call {@link #listen}.
   */
  public static final class Responder implements StreamObserver<WatchResponse> {
    private final EtcdMember member;
    private final ByteString probePrefix;
    private final ByteString logName;
    private volatile StreamObserver<WatchRequest> requests;
    private volatile boolean listening;
    private final Timer reconnect = Timer.expired(Duration.ofSeconds(2));

    public Responder(EtcdMember member, String appliedPrefix, String rsmId) {
      this.member = member;
      this.probePrefix = ByteString.copyFromUtf8(appliedPrefix + PROBE_PREFIX);
      this.logName = ByteString.copyFromUtf8(rsmId);
    }

    /** Opens the watch for probes, or reopens it after a failure. Call it regularly. */
    public void listen() {
      if (listening || !reconnect.isExpired()) {
        return;
      }
      reconnect.reset();
      listening = true;
      KeyInterval all = KeyInterval.ofPrefix(probePrefix);
      requests = member.watch().watch(this);
      requests.onNext(
          WatchRequest.newBuilder()
              .setCreateRequest(
                  WatchCreateRequest.newBuilder()
                      .setKey(all.requestKey())
                      .setRangeEnd(all.requestEnd()))
              .build());
    }

    @Override
    public void onNext(WatchResponse response) {
      if (response.getCanceled()) {
        // etcd leaves the stream open when it cancels a watch, for example for an expired token.
        requests.onError(Status.CANCELLED.withDescription("the watch has ended").asException());
        return;
      }
      for (Event event : response.getEventsList()) {
        ByteString key = event.getKv().getKey();
        // A log that is applied to its own source cluster is not a reverse link.
        if (event.getKv().getValue().equals(PROBE) && !key.equals(probePrefix.concat(logName))) {
          // If the answer is lost, the sink probes again.
          var unused = member.kvAsync().txn(answer(key));
        }
      }
    }

    private TxnRequest answer(ByteString key) {
      return TxnRequest.newBuilder()
          .addCompare(Requests.value(key, Compare.CompareResult.EQUAL, PROBE))
          .addSuccess(Requests.put(key, logName))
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
