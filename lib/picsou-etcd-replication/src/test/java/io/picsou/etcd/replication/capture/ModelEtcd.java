package io.picsou.etcd.replication.capture;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Status;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.watch.Connection;
import io.picsou.etcd.client.watch.GapGuard;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;

/**
 * An etcd member in memory, with the watch of etcd 3.4.23 and its defects: a batch lacks the
 * deletes of the compacted revision, a compaction silently passes a watch whose queue is full, and
 * progress notifications overtake events.
 */
final class ModelEtcd implements Connection {
  private static final UnknownFieldSet FRAGMENT =
      UnknownFieldSet.newBuilder()
          .addField(7, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
          .build();

  private final Random random;
  private final KeyInterval watched;

  /** The events of revision i, and the keys after it, are at index i - 1. */
  private final List<List<Event>> events = new ArrayList<>(List.of(List.of()));

  private final List<NavigableMap<ByteString, KeyValue>> states =
      new ArrayList<>(List.of(new TreeMap<>(KeyInterval.ORDER)));

  private final Deque<WatchResponse> queue = new ArrayDeque<>();
  private final Deque<WatchResponse> inTransit = new ArrayDeque<>();
  private String version = "3.4.23";
  private long clusterId = 1;
  private long compacted;
  private double failureRate;
  private boolean connected;
  private boolean synced;
  private boolean progressOvertook;
  private long nextRevision;

  ModelEtcd(Random random, ByteString prefix) {
    this.random = random;
    this.watched = KeyInterval.ofPrefix(prefix);
  }

  long revision() {
    return events.size();
  }

  List<Event> events(long revision) {
    return events.get((int) revision - 1);
  }

  NavigableMap<ByteString, KeyValue> state(long revision) {
    return states.get((int) revision - 1);
  }

  void failRequests(double rate) {
    failureRate = rate;
  }

  /** Commits a transaction, in which an empty value deletes its key. */
  void write(Map<String, String> changes) {
    long revision = revision() + 1;
    NavigableMap<ByteString, KeyValue> state = new TreeMap<>(state(revision()));
    List<Event> written = new ArrayList<>();
    changes.forEach((name, value) -> {
      ByteString key = ByteString.copyFromUtf8(name);
      KeyValue old = state.remove(key);
      KeyValue.Builder kv = KeyValue.newBuilder().setKey(key).setModRevision(revision);
      if (!value.isEmpty()) {
        kv.setValue(ByteString.copyFromUtf8(value))
            .setVersion(old == null ? 1 : old.getVersion() + 1)
            .setCreateRevision(old == null ? revision : old.getCreateRevision());
        state.put(key, kv.build());
        written.add(Event.newBuilder().setKv(kv).build());
      } else if (old != null) {
        written.add(Event.newBuilder().setType(Event.EventType.DELETE).setKv(kv).build());
      }
    });
    if (!written.isEmpty()) {
      events.add(written);
      states.add(state);
      if (connected && synced) {
        enqueue(watchedEvents(revision));
        nextRevision = revision + 1;
        synced = !isFull();
      }
    }
  }

  void compact(long revision) {
    compacted = Math.max(compacted, revision);
    if (random.nextBoolean()) {
      sync();
    }
  }

  void restore(long revision, boolean sameId) {
    events.subList((int) revision, events.size()).clear();
    states.subList((int) revision, states.size()).clear();
    compacted = Math.min(compacted, revision);
    clusterId += sameId ? 0 : 1;
    connected = false;
  }

  private boolean isFull() {
    return queue.size() >= GapGuard.QUEUE_RESPONSES;
  }

  /** Sends one batch from the store to a watch that is behind. */
  private void sync() {
    if (!connected || synced) {
      return;
    }
    if (nextRevision < compacted) {
      if (!isFull()) {
        queue.add(response().setCanceled(true).setCompactRevision(compacted).build());
      }
      nextRevision = revision() + 1;
    } else if (isFull()) {
      return;
    }
    List<Event> batch = new ArrayList<>();
    for (int revisions = 0;
        nextRevision <= revision() && revisions < GapGuard.BATCH_REVISIONS;
        nextRevision++) {
      List<Event> next = watchedEvents(nextRevision);
      batch.addAll(next);
      revisions += next.isEmpty() ? 0 : 1;
    }
    enqueue(batch);
    synced = nextRevision > revision();
  }

  private List<Event> watchedEvents(long revision) {
    return events(revision).stream()
        .filter(each -> watched.contains(each.getKv().getKey()))
        .filter(each -> revision != compacted || each.getType() != Event.EventType.DELETE)
        .toList();
  }

  private void enqueue(List<Event> batch) {
    if (!batch.isEmpty()) {
      queue.add(response().addAllEvents(batch).build());
    }
  }

  private WatchResponse.Builder response() {
    return WatchResponse.newBuilder().setHeader(header());
  }

  private ResponseHeader header() {
    return ResponseHeader.newBuilder().setClusterId(clusterId).setRevision(revision()).build();
  }

  private void maybeFail() {
    if (random.nextDouble() < failureRate) {
      throw Status.UNAVAILABLE.asRuntimeException();
    }
  }

  @Override
  public RangeResponse range(RangeRequest request) {
    maybeFail();
    long revision = request.getRevision() == 0 ? revision() : request.getRevision();
    if (revision > revision()) {
      throw Status.OUT_OF_RANGE.withDescription("is a future revision").asRuntimeException();
    }
    if (revision < compacted) {
      return null;
    }
    ByteString end = request.getRangeEnd();
    KeyInterval keys =
        new KeyInterval(
            request.getKey(),
            end.isEmpty()
                ? KeyInterval.after(request.getKey())
                : end.byteAt(0) == 0 ? ByteString.EMPTY : end);
    List<KeyValue> found =
        state(revision).values().stream().filter(each -> keys.contains(each.getKey())).toList();
    // Short pages make snapshots span many steps.
    int limit = Math.min(found.size(), 1 + random.nextInt(4));
    return RangeResponse.newBuilder()
        .setHeader(header())
        .setCount(found.size())
        .setMore(limit < found.size())
        .addAllKvs(found.subList(0, limit))
        .build();
  }

  @Override
  public boolean isCompactedAfter(long revision) {
    maybeFail();
    return revision < compacted;
  }

  @Override
  public int buffered() {
    return inTransit.size();
  }

  @Override
  public boolean isStale() {
    return false;
  }

  void reportVersion(String reported) {
    version = reported;
  }

  @Override
  public String version() {
    maybeFail();
    return version;
  }

  @Override
  public void watch(long startRevision) {
    queue.clear();
    inTransit.clear();
    inTransit.add(response().setCreated(true).build());
    connected = true;
    nextRevision = startRevision == 0 ? revision() + 1 : startRevision;
    synced = nextRevision > revision();
    progressOvertook = false;
  }

  @Override
  public WatchResponse poll(Duration timeout) {
    maybeFail();
    if (!connected) {
      throw Status.UNAVAILABLE.asRuntimeException();
    }
    if (inTransit.isEmpty() && queue.isEmpty() && !synced) {
      if (!progressOvertook && random.nextInt(4) == 0) {
        progressOvertook = true;
        return response().build();
      }
      sync();
    }
    while (!queue.isEmpty() && (inTransit.isEmpty() || random.nextInt(3) == 0)) {
      fragment(queue.remove());
      progressOvertook = false;
    }
    if (!inTransit.isEmpty()) {
      return inTransit.remove();
    }
    return random.nextBoolean() ? response().build() : null;
  }

  private void fragment(WatchResponse whole) {
    List<Event> rest = whole.getEventsList();
    while (rest.size() > 1 && random.nextInt(3) == 0) {
      int size = 1 + random.nextInt(rest.size() - 1);
      WatchResponse.Builder part = whole.toBuilder().clearEvents();
      inTransit.add(part.addAllEvents(rest.subList(0, size)).setUnknownFields(FRAGMENT).build());
      rest = rest.subList(size, rest.size());
    }
    inTransit.add(whole.toBuilder().clearEvents().addAllEvents(rest).build());
  }

  @Override
  public void recover(Status failure) {
    connected = false;
  }
}
