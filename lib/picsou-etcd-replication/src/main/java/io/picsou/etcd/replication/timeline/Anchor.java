package io.picsou.etcd.replication.timeline;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.etcd.replication.codec.FieldReader;
import io.picsou.etcd.replication.codec.FieldWriter;

/**
 * The digest of a log at a recent revision, as the source cluster stores it. Entries carry digests
 * exactly while the cluster has an anchor for their numbering and key filter, so all replicas begin
 * at the same revision. Immutable.
 *
 * @param shift the sequence number minus the revision
 * @param keys a digest of the log's key filter
 */
public record Anchor(long shift, String keys, Timeline timeline) {

  /** Returns null if the key is absent, or has another form. */
  public static Anchor of(KeyValue stored) {
    return FieldReader.find(
            stored.getValue(),
            fields ->
                new Anchor(
                    fields.next("shift").signed(),
                    fields.next("keys").digest(),
                    Timeline.of(fields.next("timeline")).writtenAt(stored.getModRevision())))
        .orElse(null);
  }

  ByteString value() {
    return new FieldWriter()
        .number("shift", shift)
        .text("keys", keys)
        .text("timeline", timeline.toString())
        .value();
  }
}
