package io.picsou.etcd.replication.records;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.client.keys.ReservedKeys;
import io.picsou.etcd.replication.codec.FieldReader;
import io.picsou.etcd.replication.codec.FieldWriter;
import java.util.List;

/**
 * Records that all keys of a target's range have mod revisions above a floor, as they do if it was
 * bumped while it was empty. A promotion then knows without reading them that none has to be
 * written again. Mod revisions only rise, so the record stays true whoever writes later. The stored
 * form is {@code v1 keys=5d0c1f3a above=1000000000001}.
 *
 * <p>The record is ignored unless its own mod revision is above the floor too. Deleting it only
 * makes a promotion slower.
 *
 * @param key the key of the record
 * @param keys the range. The record does not apply to any other
 */
public record RevisionFloor(ByteString key, KeyIntervals keys) {

  /** Stores a floor, unless the user may not write its key. */
  public void write(EtcdCaller etcd, long floor) throws InterruptedException {
    TxnRequest put = Requests.txn(List.of(put(floor)));
    Requests.ifAllowed(() -> etcd.call("recording the revision floor", put));
  }

  /** Returns the operation that stores a floor. */
  public RequestOp put(long floor) {
    return Requests.put(key, encode(floor));
  }

  ByteString encode(long floor) {
    return new FieldWriter().text("keys", keys.digest()).number("above", floor).value();
  }

  /**
   * Reads the floor, which is 0 if none is recorded. A floor for all keys but the reserved ones
   * applies to any range.
   */
  public long read(EtcdCaller etcd, ReservedKeys reserved) throws InterruptedException {
    KeyValue stored = Requests.ifAllowed(() -> etcd.get("reading the revision floor", key, 0));
    RevisionFloor ofAllKeys = new RevisionFloor(key, KeyIntervals.ALL.without(reserved.prefixes()));
    return stored == null ? 0 : Math.max(parse(stored), ofAllKeys.parse(stored));
  }

  long parse(KeyValue stored) {
    return FieldReader.find(
            stored.getValue(),
            fields -> fields.flag("keys=" + keys.digest()) ? fields.next("above").number() : 0)
        // A record that is not itself above its floor was copied from another cluster.
        .filter(floor -> floor < stored.getModRevision())
        .orElse(0L);
  }
}
