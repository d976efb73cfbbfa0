package io.picsou.etcd.replication.records;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.TxnRequest;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.etcd.client.keys.Requests;

/**
 * Shows in a standby that its sink waits for a snapshot, because the topic lacks the next entry.
 * The stored form is {@code v1}. It counts only while it is newer than the checkpoint and the last
 * repair. It informs operators, and lets a planned switch ask for full speed.
 */
public record GapRecord(EtcdCaller standby, SinkKeys keys) {
  /** Writes the record, unless the checkpoint has another mod revision by now. */
  public void write(long writtenAt) throws InterruptedException {
    standby.call(
        "recording a gap in the topic",
        TxnRequest.newBuilder()
            .addCompare(Requests.writtenAt(keys.checkpoint(), writtenAt))
            .addSuccess(Requests.put(keys.gap(), ByteString.copyFromUtf8("v1")))
            .build());
  }

  /** Reads whether the sink still waits. */
  public boolean isCurrent() throws InterruptedException {
    return writtenAt(keys.gap()) > Math.max(writtenAt(keys.checkpoint()), writtenAt(keys.repair()));
  }

  private long writtenAt(ByteString key) throws InterruptedException {
    return standby.get("reading " + KeyText.of(key), key, 0).getModRevision();
  }
}
