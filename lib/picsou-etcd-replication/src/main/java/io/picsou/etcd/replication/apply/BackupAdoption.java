package io.picsou.etcd.replication.apply;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.ByteString;
import io.picsou.common.Timer;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Header;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.client.keys.ReservedKeys;
import io.picsou.etcd.replication.codec.StoredNumber;
import io.picsou.etcd.replication.records.SinkCheckpoint;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.etcd.replication.write.ChangeSet;
import io.picsou.etcd.replication.write.CheckpointedWriter;
import java.util.List;

/**
 * Recognizes a target that was restored from a backup of the source, and treats its existing keys
 * as replicated instead of foreign.
 *
 * <p>The first entry of a log names the base revision. A backup of that revision has reached it,
 * and has no newer key. The keys of any other cluster stay protected, in particular those of the
 * real source if the two were swapped by mistake. Not thread-safe.
 */
public final class BackupAdoption {
  private static final String HEADER = "picsou.base.revision";

  /** How a call of {@link #adoptKeys} has ended. */
  public enum Result {
    /** The target is a backup. Its checkpoint has changed, and must be read again. */
    ADOPTED,
    /** The target is not a backup, or already has a checkpoint. Nothing was written. */
    NOTHING_TO_ADOPT,
    /** The deadline has passed before the end of the scan. The caller repeats the call. */
    UNFINISHED
  }

  private final CheckpointedWriter writer;
  private final SinkKeys keys;
  private final KeyIntervals scope;

  /** The unfinished scan for newer keys, or null. */
  private Page.Reader scan;

  /** The revision of the target before that scan started. */
  private long scanRevision;

  public BackupAdoption(CheckpointedWriter writer, SinkKeys keys, KeyIntervals scope) {
    this.writer = writer;
    this.keys = keys;
    this.scope = scope;
  }

  /** The headers of the first entry of a log that begins after a base revision. */
  public static List<Header> headers(long baseRevision) {
    return List.of(new Header(HEADER, Long.toString(baseRevision).getBytes(US_ASCII)));
  }

  /** Adopts the target's keys if it is a backup of the source at the base revision. */
  public Result adoptKeys(Entry first, Timer deadline) throws InterruptedException {
    long base = baseRevision(first);
    if (base == 0 || writer.checkpoint().getVersion() > 0) {
      return Result.NOTHING_TO_ADOPT;
    }
    if (scan == null) {
      scanRevision = writer.revision();
      if (scanRevision <= base) {
        return scanRevision == base ? adopt(base) : Result.NOTHING_TO_ADOPT;
      }
      // A restore with --bump-revision has a higher revision, but no newer key.
      scan = writer.pages().at(0, scope, true);
    }

    while (!deadline.isExpired()) {
      Page page = scan.next();
      boolean newer = page.items().stream().anyMatch(item -> item.revision() > base);
      if (newer || page.last()) {
        scan = null;
        return newer ? Result.NOTHING_TO_ADOPT : adopt(base);
      }
    }
    return Result.UNFINISHED;
  }

  private Result adopt(long base) throws InterruptedException {
    writer.detectForeignWritesAfter(scanRevision);
    writer.write(
        "adopting the keys of a backup",
        SinkCheckpoint.encode(0),
        new ChangeSet(),
        List.of(),
        List.of(
            Requests.put(keys.adopted(), StoredNumber.encode(base)),
            Requests.put(keys.state(), SinkKeys.COMPLETE)));
    return Result.ADOPTED;
  }

  /** Returns the base revision that the first entry of a log names, or 0. */
  static long baseRevision(Entry entry) {
    return entry.headers().stream()
        .filter(header -> header.name().equals(HEADER) && header.value() != null)
        .map(header -> ByteString.copyFrom(header.value()))
        .filter(value -> ReservedKeys.isSequence(value) && value.size() < 19)
        .mapToLong(value -> Long.parseLong(value.toStringUtf8()))
        .findFirst()
        .orElse(0);
  }
}
