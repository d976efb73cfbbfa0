package io.picsou.lab.bench.workload;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import java.nio.ByteBuffer;
import java.util.Locale;

/**
 * Generates the writes to the etcd clusters. Update n = 1, 2, 3 … is a transaction that puts one
 * incompressible value of a fixed size. Immutable and thread-safe.
 */
public final class UpdateGenerator {
  /**
   * A shared value starts with the number of its update, so that later values are greater. It needs
   * further bytes in which the clusters can differ.
   */
  public static final int MIN_SHARED_BYTES = 2 * Long.BYTES;

  /** The number of keys that the clusters share. */
  static final int SHARED_KEYS = 100_000;

  /**
   * Every update whose number is a multiple of this writes different values to the two clusters.
   */
  static final int MISMATCH_EVERY = 100;

  private final int bytes;
  private final boolean shared;

  private UpdateGenerator(int bytes, boolean shared) {
    this.bytes = bytes;
    this.shared = shared;
  }

  /** Returns a generator that writes a new key with every update. */
  public static UpdateGenerator ofOwnKeys(int bytes) {
    return new UpdateGenerator(bytes, false);
  }

  /**
   * Returns a generator that writes the same keys and values to both clusters, except for one
   * update in {@link #MISMATCH_EVERY}. An update never replaces a greater value.
   *
   * @param bytes at least {@link #MIN_SHARED_BYTES}
   */
  public static UpdateGenerator ofSharedKeys(int bytes) {
    return new UpdateGenerator(bytes, true);
  }

  /** Returns the transaction of update n for one cluster. */
  TxnRequest of(int cluster, long n) {
    ByteString key =
        ByteString.copyFromUtf8(
            String.format(Locale.ROOT, "bench/%010d", shared ? n % SHARED_KEYS : n));
    ByteString value = value(cluster, n);
    RequestOp put = EtcdClient.put(key, value);
    if (!shared) {
      return TxnRequest.newBuilder().addSuccess(put).build();
    }
    // A comparison with the value of a missing key always fails, so the put is in the failure
    // branch.
    return TxnRequest.newBuilder()
        .addCompare(
            Compare.newBuilder()
                .setKey(key)
                .setTarget(Compare.CompareTarget.VALUE)
                .setResult(Compare.CompareResult.GREATER)
                .setValue(value))
        .addFailure(put)
        .build();
  }

  private ByteString value(int cluster, long n) {
    boolean differs = shared && n % MISMATCH_EVERY == 0;
    ByteBuffer value = ByteBuffer.wrap(Payloads.random(bytes).of(differs && cluster > 0 ? -n : n));
    if (bytes >= Long.BYTES) {
      value.putLong(0, n);
    }
    return ByteString.copyFrom(value);
  }
}
