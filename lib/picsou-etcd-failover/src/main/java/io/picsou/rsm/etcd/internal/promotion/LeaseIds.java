package io.picsou.rsm.etcd.internal.promotion;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.TxnRequest;
import io.picsou.rsm.etcd.internal.client.KvClient;
import io.picsou.rsm.etcd.internal.request.Requests;
import java.util.List;
import java.util.UUID;

/**
 * Derives the IDs of restored leases from those at the source. The IDs are new, because with the
 * old ones a client's session would stay alive, although its lock has another create revision and
 * is no longer valid.
 *
 * @param salt it is stored in etcd, so that keys that shared a lease still share one if the
 *     promotion is interrupted and repeated. It is empty until leases are restored
 */
record LeaseIds(ByteString salt) {
  static LeaseIds read(KvClient etcd, Standby standby) throws InterruptedException {
    return new LeaseIds(etcd.get("reading the salt of lease IDs", key(standby), 0).getValue());
  }

  static LeaseIds readOrCreate(KvClient etcd, Ownership owner, Standby standby)
      throws InterruptedException {
    TxnRequest.Builder create =
        Requests.compareAndPut(key(standby), 0, ByteString.copyFromUtf8("v1 " + UUID.randomUUID()));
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
}
