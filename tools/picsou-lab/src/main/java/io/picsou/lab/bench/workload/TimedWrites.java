package io.picsou.lab.bench.workload;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.TxnRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * Writes to one etcd cluster, and observes from outside what has reached its copy. Write n = 1, 2,
 * 3 … puts a key that sorts after all earlier ones, with a value that starts with its {@link
 * System#nanoTime}. Keys with other prefixes are ignored. Its methods are called by one thread.
 */
public final class TimedWrites implements AutoCloseable {
  /** More would only wait in the source, and that wait counts toward the age of the copy. */
  private static final int MAX_IN_FLIGHT = 64;

  /** The first key after those with the prefix {@code bench/}. */
  private static final ByteString END = ByteString.copyFromUtf8("bench0");

  private final List<String> sourceEndpoints;
  private final Function<String, EtcdClient> connect;
  private final EtcdClient source;
  private final EtcdClient target;
  private final Payloads payloads;
  private final AtomicLong count = new AtomicLong();
  private ByteString newestKey = key(0);
  private long newestNanos = System.nanoTime();

  /** Prepares the clients for values of the given size, which must be at least 8 bytes. */
  public TimedWrites(List<String> sourceEndpoints, List<String> targetEndpoints, int bytes) {
    this(sourceEndpoints, targetEndpoints, bytes, EtcdClient::new);
  }

  /**
   * Does the same with a function that creates the client of an endpoint, such as one that logs in.
   */
  public TimedWrites(
      List<String> sourceEndpoints,
      List<String> targetEndpoints,
      int bytes,
      Function<String, EtcdClient> connect) {
    this.connect = connect;
    this.sourceEndpoints = List.copyOf(sourceEndpoints);
    this.source = connect.apply(sourceEndpoints.get(0));
    this.target = connect.apply(targetEndpoints.get(0));
    this.payloads = Payloads.random(bytes);
  }

  private static ByteString key(long n) {
    return ByteString.copyFromUtf8(String.format(Locale.ROOT, "bench/%012d", n));
  }

  private TxnRequest next() {
    long n = count.incrementAndGet();
    ByteBuffer value = ByteBuffer.wrap(payloads.of(n)).putLong(0, System.nanoTime());
    return TxnRequest.newBuilder()
        .addSuccess(EtcdClient.put(key(n), ByteString.copyFrom(value)))
        .build();
  }

  /** Starts writing at a rate, or at full speed for 0. The caller stops and closes the load. */
  public EtcdLoad start(int perSecond) {
    EtcdLoad load =
        new EtcdLoad(
            List.of(sourceEndpoints), connect, (cluster, n) -> next(), perSecond, MAX_IN_FLIGHT);
    load.start(System.nanoTime());
    return load;
  }

  /** Makes one write, and waits until the source has committed it. */
  public void writeOne() {
    source.txn(next());
  }

  /** Returns the number of writes so far. */
  public long count() {
    return count.get();
  }

  /** Returns when the newest value in the copy was written, as {@link System#nanoTime}. */
  public long readNewestNanos() {
    refresh();
    return newestNanos;
  }

  /** Returns true if the last write has reached the copy. */
  public boolean hasLast() {
    refresh();
    return newestKey.equals(key(count()));
  }

  /** Returns true if the copy has the keys of all writes after the given one. */
  public boolean hasAllAfter(long n) {
    // Counting is expensive for etcd, so it waits for the last write.
    return hasLast()
        && target.range(from(key(n + 1)).setCountOnly(true).build()).getCount() == count() - n;
  }

  /** The range begins at the newest known key, because etcd reads all of it in order to sort it. */
  private void refresh() {
    RangeRequest request =
        from(newestKey).setSortOrder(RangeRequest.SortOrder.DESCEND).setLimit(1).build();
    for (KeyValue newest : target.range(request).getKvsList()) {
      newestKey = newest.getKey();
      newestNanos = newest.getValue().asReadOnlyByteBuffer().getLong();
    }
  }

  private static RangeRequest.Builder from(ByteString key) {
    return RangeRequest.newBuilder().setKey(key).setRangeEnd(END);
  }

  /**
   * Compares the keys and values of all writes after the given one.
   *
   * @throws IOException if the copy differs from the source
   */
  public void verifyAfter(long n) throws IOException {
    List<String> differences =
        KeyScanner.differences(
            new KeyScanner(source, key(n + 1), END), new KeyScanner(target, key(n + 1), END));
    if (!differences.isEmpty()) {
      throw new IOException("the copy differs from the source: " + String.join(", ", differences));
    }
  }

  @Override
  public void close() {
    source.close();
    target.close();
  }
}
