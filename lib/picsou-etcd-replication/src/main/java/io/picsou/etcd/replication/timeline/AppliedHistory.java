package io.picsou.etcd.replication.timeline;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.replication.codec.FieldReader;
import io.picsou.etcd.replication.codec.FieldWriter;
import io.picsou.etcd.replication.records.SinkKeys;

/**
 * The history that a standby has, as its sink stores it with each checkpoint. Immutable.
 *
 * <p>The stored key counts only if it was written in the same transaction as the checkpoint.
 *
 * @param revision the source revision of the last applied entry
 * @param digest the {@link HistoryDigest} up to that entry
 * @param begun the digest after the next entry if a part of that may be applied, and otherwise
 *     {@code digest}
 * @param timeline that of the last anchor in the applied entries
 * @param diverged whether the sink has received an entry of another history, and has stopped
 */
public record AppliedHistory(
    long revision, int digest, int begun, Timeline timeline, boolean diverged) {

  AppliedHistory(long revision, int digest, Timeline timeline) {
    this(revision, digest, digest, timeline, false);
  }

  /**
   * Reads the record of a checkpoint. It returns null unless one transaction wrote both, because
   * older releases move and reset the checkpoint without it.
   *
   * @param writtenAt the mod revision of the checkpoint
   * @param revision the revision of the standby to read at, or 0 for the current one
   */
  public static AppliedHistory read(
      EtcdCaller standby, SinkKeys keys, long writtenAt, long revision)
      throws InterruptedException {
    KeyValue stored =
        Requests.ifAllowed(
            () -> standby.get("reading the history of the copy", keys.digest(), revision));
    return stored != null && stored.getModRevision() == writtenAt ? parse(stored.getValue()) : null;
  }

  /** Returns null for any value other than the stored form. */
  public static AppliedHistory parse(ByteString value) {
    return FieldReader.find(value, AppliedHistory::readFields).orElse(null);
  }

  private static AppliedHistory readFields(FieldReader fields) {
    long revision = fields.next("revision").number();
    int digest = fields.next("digest").checksum();
    int begun = fields.hasNext("begun") ? fields.next("begun").checksum() : digest;
    Timeline timeline = Timeline.of(fields.next("timeline"));
    return new AppliedHistory(revision, digest, begun, timeline, fields.flag("diverged"));
  }

  public ByteString value() {
    FieldWriter fields = new FieldWriter().number("revision", revision).checksum("digest", digest);
    if (begun != digest) {
      fields.checksum("begun", begun);
    }
    return fields.text("timeline", timeline.toString()).flag("diverged", diverged).value();
  }

  AppliedHistory withBegun(int next) {
    return new AppliedHistory(revision, digest, next, timeline, diverged);
  }

  AppliedHistory asDiverged() {
    return new AppliedHistory(revision, digest, begun, timeline, true);
  }
}
