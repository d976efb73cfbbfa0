package io.picsou.etcd.replication.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.RevisionEvents;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.etcd.replication.records.SnapshotMarker;
import io.picsou.etcd.replication.records.SnapshotSpeed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Restores random histories, of which each replica has read its own share. */
class RestoreVoteModelTest {
  private static final SinkKeys KEYS = new SinkKeys("picsou/applied/", "a");
  private static final int REPLICAS = 3;
  private static final int HISTORIES = 2_000;
  private static final ByteString PACED_START =
      SnapshotMarker.first(0, SnapshotSpeed.PACED, "00000000").value();

  /** A cluster that changes one key in each revision. Revision i is at index i - 1. */
  private static final class Cluster implements EtcdCaller {
    private final List<KeyValue> history = new ArrayList<>();
    private long compacted;

    /** An empty value deletes the key. */
    void write(ByteString key, ByteString value) {
      history.add(
          KeyValue.newBuilder()
              .setKey(key)
              .setValue(value)
              .setVersion(value.isEmpty() ? 0 : 1)
              .setModRevision(history.size() + 1L)
              .build());
    }

    @Override
    public TxnResponse call(String what, TxnRequest request) {
      PutRequest put = request.getSuccess(0).getRequestPut();
      write(put.getKey(), put.getValue());
      return TxnResponse.newBuilder().setSucceeded(true).build();
    }

    @Override
    public RangeResponse range(String what, RangeRequest request) {
      long revision = request.getRevision() == 0 ? history.size() : request.getRevision();
      if (revision < compacted || revision > history.size()) {
        throw new HistoryUnavailableException(what, what);
      }
      RangeResponse.Builder response = RangeResponse.newBuilder();
      history.stream()
          .limit(revision)
          .filter(each -> each.getKey().equals(request.getKey()))
          .reduce((first, second) -> second)
          .filter(each -> each.getVersion() > 0)
          .ifPresent(response::addKvs);
      return response.build();
    }

    @Override
    public boolean repeated() {
      return false;
    }
  }

  @Test
  void acceptsOnlyABackupWithEveryChangeThatAnyReplicaHasRead() throws InterruptedException {
    ByteString key = ByteString.copyFromUtf8("client");
    int acceptances = 0;
    for (int seed = 0; seed < HISTORIES; seed++) {
      Random random = new Random(seed);
      Supplier<ByteString> value = () -> ByteString.copyFromUtf8("v" + random.nextLong());
      Cluster cluster = new Cluster();
      for (int i = 0; i < REPLICAS; i++) {
        cluster.write(KEYS.restoreVote(i), value.get()); // These are left from an earlier restore.
      }
      for (int i = 0; i < 20; i++) {
        boolean beats = random.nextInt(6) > 0;
        boolean deletes =
            !beats && cluster.get("", key, 0).getVersion() > 0 && random.nextBoolean();
        cluster.write(beats ? KEYS.heartbeat() : key, deletes ? ByteString.EMPTY : value.get());
        switch (random.nextInt(12)) {
          case 0 -> cluster.write(KEYS.ttls(), value.get());
          case 1 -> cluster.write(KEYS.databaseSize(), value.get());
          case 2 -> cluster.write(KEYS.snapshotInterval(), value.get());
          case 3 -> cluster.write(KEYS.snapshotMarker(), PACED_START);
          default -> {}
        }
      }
      int end = cluster.history.size();
      long lastChange = 0;
      List<RestoreVote> votes = new ArrayList<>();
      for (int i = 0; i < REPLICAS; i++) {
        RestoreVote vote = new RestoreVote(cluster, KEYS, i, REPLICAS, Duration.ofNanos(1));
        votes.add(vote);
        for (KeyValue each : cluster.history.subList(0, end - random.nextInt(6))) {
          vote.onRead(
              new RevisionEvents(
                  each.getModRevision(), List.of(Event.newBuilder().setKv(each).build())),
              each.getModRevision());
          lastChange = Math.max(lastChange, each.getKey().equals(key) ? each.getModRevision() : 0);
        }
      }
      int backup = end - random.nextInt(12);
      cluster.history.subList(backup, end).clear();
      for (int i = random.nextInt(15); i > 0; i--) {
        cluster.write(key, value.get());
      }
      cluster.compacted = random.nextBoolean() ? cluster.history.size() : 0;

      Set<RestoreVote.Result> results = EnumSet.noneOf(RestoreVote.Result.class);
      for (int time = 0; time < 3; time++) {
        Collections.shuffle(votes, random);
        for (RestoreVote each : votes) {
          results.add(each.poll(time));
        }
      }
      boolean accepted = results.contains(RestoreVote.Result.ACCEPTED);
      assertThat(results.contains(RestoreVote.Result.REJECTED))
          .as("seed %d", seed)
          .isNotEqualTo(accepted);
      if (accepted || cluster.compacted == 0) {
        assertThat(accepted).as("seed %d", seed).isEqualTo(backup >= lastChange);
      }
      acceptances += accepted ? 1 : 0;
    }
    assertThat(acceptances).isBetween(HISTORIES / 5, HISTORIES * 4 / 5);
  }

  @Test
  void aSnapshotAfterAGapStandsForTheChangesInThatGap() throws InterruptedException {
    Cluster cluster = new Cluster();
    cluster.write(KEYS.heartbeat(), ByteString.copyFromUtf8("v1 1"));
    cluster.write(ByteString.copyFromUtf8("order"), ByteString.copyFromUtf8("paid"));
    cluster.write(KEYS.snapshotMarker(), PACED_START);
    RestoreVote vote = new RestoreVote(cluster, KEYS, 0, 1, Duration.ZERO);
    for (KeyValue each : List.of(cluster.history.get(0), cluster.history.get(2))) {
      vote.onRead(
          new RevisionEvents(
              each.getModRevision(), List.of(Event.newBuilder().setKv(each).build())),
          0);
    }
    cluster.history.subList(1, 3).clear();

    assertThat(vote.poll(0)).isEqualTo(RestoreVote.Result.REJECTED);
  }

  /** A lease expires again after a restore, and a client may write the same value again. */
  @Test
  void aRepeatedLastChangeDoesNotHideALostOne() throws InterruptedException {
    ByteString lock = ByteString.copyFromUtf8("lock");
    ByteString order = ByteString.copyFromUtf8("order");
    for (ByteString repeated : List.of(ByteString.EMPTY, ByteString.copyFromUtf8("free"))) {
      for (int heartbeats = 0; heartbeats < 3; heartbeats++) {
        Cluster cluster = new Cluster();
        cluster.write(lock, lock);
        cluster.write(order, order);
        for (int i = 0; i < heartbeats; i++) {
          cluster.write(KEYS.heartbeat(), ByteString.copyFromUtf8("v1 " + i));
        }
        cluster.write(lock, repeated);
        cluster.write(KEYS.heartbeat(), ByteString.copyFromUtf8("v1 9"));
        RestoreVote vote = new RestoreVote(cluster, KEYS, 0, 1, Duration.ZERO);
        for (KeyValue each : cluster.history) {
          vote.onRead(
              new RevisionEvents(
                  each.getModRevision(), List.of(Event.newBuilder().setKv(each).build())),
              0);
        }
        cluster.history.subList(1, cluster.history.size()).clear();
        for (int i = 0; i <= heartbeats; i++) {
          cluster.write(ByteString.copyFromUtf8("other"), order);
        }
        cluster.write(lock, repeated);

        assertThat(vote.poll(0)).isEqualTo(RestoreVote.Result.REJECTED);
      }
    }
  }
}
