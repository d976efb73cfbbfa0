package io.picsou.cli.connect;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.EtcdRequests;
import io.picsou.rsm.etcd.keys.KeyInterval;
import io.picsou.rsm.etcd.snapshot.Marker;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The etcd cluster of one side. Every call has a deadline. Not thread-safe. */
final class EtcdSide implements AutoCloseable {
  /** All that Picsou itself writes is below it. */
  static final String OWN = "picsou/";

  private static final Duration PATIENCE = Duration.ofSeconds(15);
  private static final String APPLIED = EtcdConfig.DEFAULT_APPLIED_PREFIX;
  private static final String MARKERS = APPLIED + "snapshot/";

  /** What a log keeps in its target beside its mark, and in its source. */
  private static final List<String> MARKS =
      List.of(APPLIED, APPLIED + "others/", APPLIED + "begun/", APPLIED + "readers/", MARKERS);

  private final Side side;
  private final EtcdRequests requests;

  EtcdSide(Side side) {
    this.side = side;
    this.requests = new EtcdRequests(side.etcd().config(), PATIENCE);
  }

  /** The cluster's revision. */
  long revision() throws InterruptedException {
    return range(RangeRequest.newBuilder().setKey(key(OWN))).getHeader().getRevision();
  }

  /**
   * How many keys there are that a mirror would carry.
   *
   * @param prefixes of these keys; all if there is none
   */
  long keys(List<String> prefixes) throws InterruptedException {
    if (prefixes.isEmpty()) {
      return count("") - count(OWN);
    }
    long keys = 0;
    for (String prefix : prefixes) {
      keys += count(prefix);
    }
    return keys;
  }

  private long count(String prefix) throws InterruptedException {
    return range(KeyInterval.ofPrefix(key(prefix)).request().setCountOnly(true)).getCount();
  }

  /**
   * Has a log begin with a snapshot, and removes what earlier mirrors have kept here.
   *
   * @return the revision in which the log begins
   */
  long begin(String log, String otherLog) throws InterruptedException {
    PutRequest.Builder put =
        PutRequest.newBuilder().setKey(key(MARKERS + log)).setValue(key("begin"));
    Stream<RequestOp> removals =
        marks(log, otherLog).filter(mark -> !mark.equals(MARKERS + log)).map(EtcdSide::removal);
    return write(
            Stream.concat(removals, Stream.of(RequestOp.newBuilder().setRequestPut(put).build())))
        .getHeader()
        .getRevision();
  }

  /** Whether a log of this cluster has begun, and no other mirror since. */
  boolean hasBegun(String log) throws InterruptedException {
    return value(MARKERS + log) != null;
  }

  /** Removes what earlier mirrors of two logs have kept here. */
  void forget(String log, String otherLog) throws InterruptedException {
    write(marks(log, otherLog).map(EtcdSide::removal));
  }

  private static Stream<String> marks(String log, String otherLog) {
    return MARKS.stream().flatMap(mark -> Stream.of(mark + log, mark + otherLog));
  }

  private static RequestOp removal(String key) {
    return RequestOp.newBuilder()
        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key(key)))
        .build();
  }

  /** The last entry of a log that was applied here; 0 if there is none. */
  long applied(String log) throws InterruptedException {
    String value = value(APPLIED + log);
    return value == null ? 0 : Long.parseLong(value);
  }

  /**
   * The number of a revision's entry in the log, less the revision itself; null before the log's
   * first snapshot.
   */
  Long shift(String log) throws InterruptedException {
    String value = value(MARKERS + log);
    return value == null || !Marker.isMarker(key(value)) ? null : Marker.parse(key(value)).shift();
  }

  private String value(String key) throws InterruptedException {
    List<KeyValue> found = range(RangeRequest.newBuilder().setKey(key(key))).getKvsList();
    return found.isEmpty() ? null : found.get(0).getValue().toStringUtf8();
  }

  private RangeResponse range(RangeRequest.Builder request) throws InterruptedException {
    return answered(() -> requests.range("reading etcd of " + side.name(), request.build()));
  }

  private TxnResponse write(Stream<RequestOp> operations) throws InterruptedException {
    TxnRequest request = TxnRequest.newBuilder().addAllSuccess(operations.toList()).build();
    return answered(() -> requests.call("writing to etcd of " + side.name(), request));
  }

  private interface Call<T> {
    T send() throws InterruptedException;
  }

  private <T> T answered(Call<T> call) throws InterruptedException {
    try {
      return call.send();
    } catch (RsmException e) {
      throw new RsmException(
          "etcd of %s does not answer: %s".formatted(side.name(), e.getMessage()),
          e.retriable(),
          null);
    }
  }

  private static ByteString key(String text) {
    return ByteString.copyFromUtf8(text);
  }

  @Override
  public void close() {
    requests.close();
  }
}
