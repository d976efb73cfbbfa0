package io.picsou.standby.promotion;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.TxnRequest;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.replication.codec.FieldWriter;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Derives the IDs of restored leases from those at the source. The IDs are new, because with the
 * old ones a client's session would stay alive, although its lock has another create revision and
 * is no longer valid.
 *
 * @param salt it is stored in etcd, so that keys that shared a lease still share one if the
 *     promotion is interrupted and repeated. It is empty until leases are restored
 * @param revision the revision that has stored the salt, at which no leased key was changed yet. It
 *     is 0 unless that was after the fence
 */
record LeaseIds(ByteString salt, long revision) {
  /** An ID from {@link #unusedId} differs from {@link #newId} only in this many low bits. */
  private static final int RANDOM_BITS = 24;

  static LeaseIds read(KvClient etcd, Standby standby) throws InterruptedException {
    KeyValue stored = etcd.get("reading the salt of lease IDs", key(standby), 0);
    boolean isCurrent =
        stored.getVersion() > 0
            && stored.getModRevision()
                > etcd.get("reading the fence", standby.checkpointKey(), 0).getModRevision();
    return new LeaseIds(stored.getValue(), isCurrent ? stored.getModRevision() : 0);
  }

  static LeaseIds readOrCreate(KvClient etcd, Ownership owner, Standby standby)
      throws InterruptedException {
    TxnRequest.Builder create =
        Requests.compareAndPut(
            key(standby), 0, new FieldWriter().word(UUID.randomUUID().toString()).value());
    owner.commit("beginning to restore leases", List.of(Requests.nested(create)));
    return read(etcd, standby);
  }

  private static ByteString key(Standby standby) {
    return standby.leaseKeys().promotion("salt");
  }

  long newId(long sourceId) {
    long hash =
        Hashing.sha256()
            .newHasher()
            .putBytes(salt.asReadOnlyByteBuffer())
            .putLong(sourceId)
            .hash()
            .asLong();
    return Math.max(1, hash >>> 1);
  }

  /** Returns an alternative to {@link #newId} that no earlier attempt has used. */
  long unusedId(long sourceId) {
    return newId(sourceId) ^ ThreadLocalRandom.current().nextLong(1, 1L << RANDOM_BITS);
  }

  /** Returns whether a lease of the standby replaces one of the source. */
  boolean replaces(long id, long sourceId) {
    return id != 0 && (id ^ newId(sourceId)) >>> RANDOM_BITS == 0;
  }
}
