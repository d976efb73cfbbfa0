package io.picsou.rsm.etcd.internal.apply;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.ByteString;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Header;
import io.picsou.rsm.UnansweredException;
import io.picsou.rsm.etcd.internal.records.SinkCheckpoint;
import io.picsou.rsm.etcd.internal.records.SinkKeys;
import io.picsou.rsm.etcd.internal.request.Requests;
import io.picsou.rsm.etcd.internal.write.ChangeSet;
import io.picsou.rsm.etcd.internal.write.CheckpointedWriter;
import io.picsou.rsm.etcd.keys.KeyIntervals;
import io.picsou.rsm.etcd.keys.Page;
import io.picsou.rsm.etcd.keys.ReservedKeys;
import java.time.Duration;
import java.util.List;

/**
 * Recognizes a target that was restored from a backup of the source, and makes its keys the log's.
 *
 * <p>The first entry of a log names the base revision. A backup of that revision has reached it,
 * and has no newer key. Any other cluster keeps the protection of its keys: in particular the real
 * source, if the two were exchanged by mistake. Not thread-safe.
 */
public final class BackupAdoption {
  private static final String HEADER = "picsou.base.revision";

  /** How long one call may read the target. The same call continues later. */
  private static final long SLICE_NANOS = Duration.ofSeconds(5).toNanos();

  private final CheckpointedWriter writer;
  private final SinkKeys keys;
  private final KeyIntervals scope;

  /** The unfinished search for newer keys; null if there is none. */
  private Page.Reader search;

  /** The revision of the target before that search began. */
  private long searchedAt;

  public BackupAdoption(CheckpointedWriter writer, SinkKeys keys, KeyIntervals scope) {
    this.writer = writer;
    this.keys = keys;
    this.scope = scope;
  }

  /** The headers of the first entry of a log that begins after a base revision. */
  public static List<Header> headers(long baseRevision) {
    return List.of(new Header(HEADER, Long.toString(baseRevision).getBytes(US_ASCII)));
  }

  /**
   * Adopts the target's keys if it is a backup of the source at the base revision.
   *
   * @return whether the checkpoint has changed, and must be read again
   */
  public boolean adoptKeys(Entry first) throws InterruptedException {
    long base = baseRevision(first);
    if (base == 0 || writer.mark().getVersion() > 0 || !isBackupAt(base)) {
      return false;
    }
    writer.lookFrom(searchedAt);
    writer.write(
        "adopting the keys of a backup",
        SinkCheckpoint.text(0),
        new ChangeSet(),
        List.of(),
        List.of(
            Requests.put(keys.adopted(), SinkKeys.revision(base)),
            Requests.put(keys.state(), SinkKeys.COMPLETE)));
    return true;
  }

  private static long baseRevision(Entry entry) {
    return entry.headers().stream()
        .filter(header -> header.name().equals(HEADER) && header.value() != null)
        .map(header -> ByteString.copyFrom(header.value()))
        .filter(value -> ReservedKeys.isSequence(value) && value.size() < 19)
        .mapToLong(value -> Long.parseLong(value.toStringUtf8()))
        .findFirst()
        .orElse(0);
  }

  private boolean isBackupAt(long base) throws InterruptedException {
    if (search == null) {
      searchedAt = writer.revision();
      if (searchedAt <= base) {
        return searchedAt == base;
      }
      // A restore with --bump-revision has a higher revision, but no newer key.
      search = writer.pages().at(0, scope, true);
    }
    long end = System.nanoTime() + SLICE_NANOS;
    while (System.nanoTime() - end < 0) {
      Page page = search.next();
      boolean newer = page.items().stream().anyMatch(item -> item.revision() > base);
      if (newer || page.last()) {
        search = null;
        return !newer;
      }
    }
    throw new UnansweredException("still checking whether the target is a backup of the source");
  }
}
