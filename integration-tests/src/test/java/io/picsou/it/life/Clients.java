package io.picsou.it.life;

import com.google.common.collect.Lists;
import com.google.common.util.concurrent.Futures;
import io.etcd.jetcd.api.PutRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.it.fixtures.RepeatedAction;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Sends the {@link Workload} to the primary, one write at a time, and records its {@link History}.
 * Thread-safe.
 */
final class Clients implements AutoCloseable {
  /** These keys sort first, so the other keys are in the last chunk of a snapshot. */
  static final String BALLAST = "!ballast/";

  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final int BURST_WINDOW = 500;
  private static final int LEASE_WINDOW = 20;
  private static final int SESSION_TTL_SECONDS = 15;

  private final History history;
  private final Workload workload;
  private final AtomicLong rounds = new AtomicLong();
  private final RepeatedAction writer;
  private SiteEtcd target;
  private boolean stopped = true;
  private Workload.Write unanswered;

  Clients(History history, long seed) {
    this.history = history;
    workload = new Workload(seed);
    writer = new RepeatedAction(PAUSE, this::write);
  }

  /** Continues from the keys that a cluster has, once the clients are resumed. */
  synchronized void moveTo(SiteEtcd etcd) {
    history.continueFrom(State.read(etcd));
    unanswered = null;
    target = etcd;
  }

  synchronized void stop() {
    stopped = true;
  }

  synchronized void resume() {
    stopped = false;
  }

  /** Waits until the clients have had the opportunity for this many writes. */
  void awaitRounds(int count) {
    long end = rounds.get() + count;
    Waits.await("the clients write").failFast(writer::check).until(() -> rounds.get() >= end);
  }

  /** Waits until the primary has acknowledged another put, and returns its position. */
  long awaitPut() {
    long before = history.proposed().position();
    return Waits.await("the primary accepts a put")
        .failFast(writer::check)
        .until(() -> history.acknowledged().position(), position -> position > before);
  }

  /** Adds at least this many revisions, with a key that is not part of a {@link State}. */
  static void burst(SiteEtcd etcd, int revisions) {
    for (int done = 0; done < revisions; done += BURST_WINDOW) {
      PutRequest put =
          PutRequest.newBuilder()
              .setKey(EtcdClient.bytes("/burst"))
              .setValue(EtcdClient.bytes("at" + done))
              .build();
      etcd.call(client ->
          Futures.getUnchecked(
              Futures.allAsList(
                  Stream.generate(() -> client.member().kvAsync().put(put))
                      .limit(BURST_WINDOW)
                      .toList())));
    }
  }

  /** Adds keys of short leases, which are not part of a {@link State}. */
  static void burstOfLeases(SiteEtcd etcd, int count) {
    List<String> keys =
        IntStream.range(0, count).mapToObj(i -> Workload.SESSIONS + "burst/" + i).toList();
    for (List<String> window : Lists.partition(keys, LEASE_WINDOW)) {
      etcd.call(client -> client.putWithNewLeases(window, SESSION_TTL_SECONDS));
    }
  }

  static void addBallast(SiteEtcd etcd) {
    for (int i = 0; i < 100; i++) {
      String key = BALLAST + (100 + i);
      etcd.call(client -> client.put(key, key.repeat(2_500)));
    }
  }

  private synchronized void write() {
    rounds.incrementAndGet();
    if (!stopped) {
      target.attempt(this::send).ifPresent(history::acknowledge);
    }
  }

  private long send(EtcdClient etcd) {
    boolean isFirstAttempt = unanswered == null;
    if (isFirstAttempt) {
      unanswered = workload.next(history.acknowledged(), etcd);
      history.propose(unanswered.result());
      unanswered.revoked().forEach(history::proposeRevocation);
    }
    try {
      long revision = unanswered.request().applyAsLong(etcd);
      unanswered = null;
      return revision;
    } catch (StatusRuntimeException e) {
      // Deletions continue in a full cluster. After an earlier attempt, the result is unknown.
      if (isFirstAttempt && e.getStatus().getCode() == Status.Code.RESOURCE_EXHAUSTED) {
        unanswered = null;
        history.reject();
      }
      throw e;
    }
  }

  @Override
  public void close() {
    writer.close();
  }
}
