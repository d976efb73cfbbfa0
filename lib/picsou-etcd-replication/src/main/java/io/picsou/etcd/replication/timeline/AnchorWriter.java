package io.picsou.etcd.replication.timeline;

import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.TxnRequest;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.client.keys.ReservedKeys;
import java.util.List;
import java.util.function.IntSupplier;

/**
 * Decides which {@link Anchor} a replica writes next. The methods return conditional transactions,
 * so that the caller can commit one together with a heartbeat or a snapshot marker. Any thread may
 * call {@link #advance}.
 */
public final class AnchorWriter {
  /** More timelines than a restore can lose that the replicas accept. */
  static final long SKIPPED_TIMELINES = 1_000_000;

  private final TimelineStore store;
  private final HistoryProver prover;
  private final IntSupplier random;

  private long lastConnection = -1;
  private long numberAtConnect;

  /** The last search, or null, and its anchor. A write that etcd refuses must not repeat it. */
  private WitnessSearch search;

  private Anchor searched;

  public AnchorWriter(TimelineStore store, HistoryProver prover, IntSupplier random) {
    this.store = store;
    this.prover = prover;
    this.random = random;
  }

  /** Returns whether the replica's entries carry no proof, because the log has no anchor yet. */
  public boolean lacksAnchor() {
    HistoryProver.Position at = prover.position();
    return at != null && at.timeline() == null;
  }

  /**
   * Returns the write that anchors the replica's position, or null if the cluster needs none.
   *
   * @param source the calling thread's client
   */
  public TxnRequest advance(EtcdCaller source) throws InterruptedException {
    TimelineStore own = new TimelineStore(source, store.keys(), store.replicated());
    KeyValue stored = own.readAnchor(0);
    HistoryProver.Position at = prover.position();
    if (at == null) {
      return null;
    }
    if (at.timeline() == null) {
      return stored.getModRevision() > at.revision()
          ? null
          : origin(own, stored, at.shift(), List.of());
    }
    Anchor anchor = own.anchorFor(at.shift(), stored);
    if (anchor == null || anchor.timeline().last() >= at.lastWrite()) {
      return null;
    }
    Timeline old = anchor.timeline();
    if (old.number() > numberAtConnect(at.connection(), old)) {
      return own.write(
              stored,
              at.shift(),
              new Timeline(old.number(), old.id(), old.first(), at.revision(), at.digest()))
          .build();
    }
    Timeline next =
        new Timeline(
            old.number() + 1,
            random.getAsInt(),
            Timeline.THIS_REVISION,
            at.revision(),
            at.digest());
    return own.write(stored, at.shift(), next).addSuccess(own.end(old, List.of())).build();
  }

  /** Only a timeline that has begun during the present connection may be extended. */
  private synchronized long numberAtConnect(long connection, Timeline current) {
    if (connection != lastConnection) {
      lastConnection = connection;
      numberAtConnect = current.number();
    }
    return numberAtConnect;
  }

  /** Returns the shift of the cluster's anchor, or 0 if it has none. */
  public long storedShift() throws InterruptedException {
    Anchor anchor = Anchor.of(store.readAnchor(0));
    return anchor == null ? 0 : anchor.shift();
  }

  /**
   * Returns the write that must accompany a snapshot marker which renumbers the log. After a
   * retriable exception, repeat the call.
   *
   * @param afterRestore whether all replicas have found that a restore lost only heartbeats. The
   *     lineage then begins again, because the standby has seen anchors that the cluster lacks
   */
  public TxnRequest renumber(long shift, boolean afterRestore) throws InterruptedException {
    KeyValue stored = store.readAnchor(0);
    Anchor old = Anchor.of(stored);
    if (old == null) {
      // A first anchor of the old numbering would leave this snapshot without any proof.
      return TxnRequest.newBuilder()
          .addCompare(Requests.writtenAt(store.keys().timeline(), stored.getModRevision()))
          .build();
    }
    if (afterRestore) {
      return store.write(stored, shift, first(old.timeline().number() + SKIPPED_TIMELINES)).build();
    }
    return origin(store, stored, shift, witnessesAfter(old));
  }

  private List<String> witnessesAfter(Anchor anchor) throws InterruptedException {
    if (!anchor.keys().equals(store.replicated().digest())) {
      return List.of(); // With another filter, the standby lacks keys for a good reason.
    }
    if (!anchor.equals(searched)) {
      KeyIntervals keys =
          store.replicated().without(ReservedKeys.of(store.keys().prefix()).prefixes());
      search = new WitnessSearch(store.source(), keys, anchor.timeline().last());
      searched = anchor;
    }
    return search.finish();
  }

  /** Returns the write at whose revision a new digest begins. */
  private TxnRequest origin(TimelineStore own, KeyValue stored, long shift, List<String> witnesses)
      throws InterruptedException {
    Anchor old = Anchor.of(stored);
    if (old == null) {
      return own.write(stored, shift, first(Timeline.firstNumber(random.getAsInt()))).build();
    }
    return own.write(stored, shift, first(old.timeline().number() + 1))
        .addSuccess(own.end(old.timeline(), witnesses))
        .build();
  }

  private Timeline first(long number) {
    return new Timeline(
        number,
        random.getAsInt(),
        Timeline.THIS_REVISION,
        Timeline.THIS_REVISION,
        random.getAsInt());
  }
}
