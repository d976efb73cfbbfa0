package io.picsou.etcd.replication.write;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.client.keys.ReservedKeys;
import io.picsou.etcd.replication.codec.StoredNumber;
import io.picsou.etcd.replication.lease.LeaseKeys;
import io.picsou.etcd.replication.lease.SourceFact;
import io.picsou.etcd.replication.records.LinkId;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.rsm.RsmException;
import java.util.Collections;
import java.util.List;

/**
 * Keeps the sink of a link from using a checkpoint that counts the entries of another link, as it
 * does in a target that was restored from an old backup. Immutable.
 */
public record LinkGuard(SinkKeys keys, LinkId link) {

  /** Returns one request for the checkpoint and the keys that name its link. */
  RangeRequest request() {
    List<ByteString> all = List.of(keys.checkpoint(), keys.role(), keys.link());
    ByteString last = Collections.max(all, KeyInterval.ORDER);
    return new KeyInterval(Collections.min(all, KeyInterval.ORDER), KeyInterval.after(last))
        .request()
        .build();
  }

  /**
   * Returns the checkpoint in the response to {@link #request}.
   *
   * @throws RsmException if it belongs to another link
   */
  KeyValue checkpointIn(RangeResponse response, EtcdCaller target) throws InterruptedException {
    KeyValue checkpoint = find(response, keys.checkpoint());
    LinkId recorded =
        LinkId.ofCheckpoint(checkpoint, find(response, keys.role()), find(response, keys.link()));
    if (ReservedKeys.isSequence(checkpoint.getValue())
        && !link.mayResume(recorded)
        && !link.mayResume(recorded.orNumberedBy(storedShift(target)))) {
      throw RsmException.fatal(
          ("The checkpoint %s counts the entries of another link than %s. The standby was probably"
                  + " restored from a backup that is older than this link. To make a new copy, run"
                  + " picsou connect start")
              .formatted(KeyText.of(keys.checkpoint()), link.text()));
    }
    return checkpoint;
  }

  private Long storedShift(EtcdCaller target) throws InterruptedException {
    ByteString key = LeaseKeys.of(keys.checkpoint(), keys.prefix()).fact(SourceFact.SHIFT);
    return StoredNumber.decode(target.get("reading the numbering of the log", key, 0).getValue());
  }

  /** Returns what the transaction that creates the checkpoint must write as well. */
  List<RequestOp> creationOperations() {
    // Links without a base revision number their entries alike, and may share a checkpoint.
    return link.baseRevision() == 0 ? List.of() : List.of(Requests.put(keys.link(), link.value()));
  }

  private static KeyValue find(RangeResponse response, ByteString key) {
    return response.getKvsList().stream()
        .filter(each -> each.getKey().equals(key))
        .findFirst()
        .orElse(KeyValue.getDefaultInstance());
  }
}
