package io.picsou.etcd.replication.timeline;

import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Header;
import io.picsou.etcd.replication.records.SnapshotChunk;
import io.picsou.rsm.etcd.EtcdRevision;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * A running checksum of a log's changes and snapshot chunks, with their sequence numbers. Entries
 * without operations leave it unchanged, so histories that differ only in heartbeats count as one.
 * Stateless.
 */
public final class HistoryDigest {
  /** Holds the digest of all earlier entries, in four bytes. */
  private static final String HEADER = "picsou.previous";

  /**
   * Stands for the history of a cluster that has no anchor, such as one that was rebuilt. A standby
   * that has seen an anchor refuses it, whereas it must accept entries without any digest.
   */
  static final int NO_ANCHOR = 0;

  private static final int EMPTY_PAYLOAD_BYTES = new EtcdRevision(List.of()).encode().length;

  private HistoryDigest() {}

  /** Returns whether a header describes the log's history, and not its entry. */
  public static boolean isProof(Header header) {
    return header.name().equals(HEADER) || header.name().equals(Lineage.HEADER);
  }

  static Header header(int previous) {
    return new Header(HEADER, Ints.toByteArray(previous));
  }

  /** Returns the digest that an entry follows, or null if it names none. */
  static Integer before(Entry entry) {
    byte[] value = headerValue(entry, HEADER);
    return value == null || value.length != Integer.BYTES ? null : Ints.fromByteArray(value);
  }

  static byte[] headerValue(Entry entry, String name) {
    for (Header header : entry.headers()) {
      if (header.name().equals(name)) {
        return header.value();
      }
    }
    return null;
  }

  static int after(int previous, Entry entry) {
    if (!SnapshotChunk.isChunk(entry.payload())) {
      return afterRevision(previous, entry.sequence(), entry.payload());
    }
    ByteString from = SnapshotChunk.decode(entry.payload()).interval().first();
    return afterChunk(previous, entry.sequence(), from);
  }

  static int afterRevision(int previous, long sequence, byte[] payload) {
    return payload.length == EMPTY_PAYLOAD_BYTES ? previous : extend(previous, sequence, payload);
  }

  /** The content of a chunk follows from the earlier changes, so its first key is enough. */
  static int afterChunk(int previous, long sequence, ByteString from) {
    return extend(previous, -sequence, from.toByteArray());
  }

  private static int extend(int previous, long number, byte[] bytes) {
    CRC32C checksum = new CRC32C();
    checksum.update(Ints.toByteArray(previous));
    checksum.update(Longs.toByteArray(number));
    checksum.update(bytes);
    return (int) checksum.getValue();
  }
}
