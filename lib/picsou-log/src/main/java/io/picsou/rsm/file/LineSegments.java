package io.picsou.rsm.file;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.vouch.LogFingerprint;
import io.picsou.log.LockFile;
import io.picsou.rsm.EntryApplier;
import io.picsou.rsm.RsmException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.NavigableSet;

/**
 * Writes lines to a directory of text files, which are named like the {@link Segments} of a log. A
 * segment is created only when the previous one is complete and durable, so only the last one needs
 * a checkpoint, and all others may be deleted.
 */
final class LineSegments implements EntryApplier {
  private final Path log;
  private final long segmentBytes;
  private final Disk disk;
  private final LockFile lock;
  private long base;
  private LineApplier segment;

  private LineSegments(Path log, long segmentBytes, Disk disk, LockFile lock) throws IOException {
    this.log = log;
    this.segmentBytes = segmentBytes;
    this.disk = disk;
    this.lock = lock;
    disk.adopt(log);
    NavigableSet<Long> bases = Segments.bases(log);
    this.base = bases.isEmpty() ? 1 : bases.last();
    this.segment = LineApplier.openSegment(log, base, disk);
  }

  static LineSegments open(Path log, long segmentBytes, Disk disk) {
    try {
      Segments.prepare(log, disk);
      LockFile lock = LogLocks.acquire(log);
      try {
        return new LineSegments(log, segmentBytes, disk, lock);
      } catch (IOException | RuntimeException e) {
        lock.close();
        throw e;
      }
    } catch (IOException e) {
      throw new RsmException("cannot open " + log + " for appending: " + e, true, e);
    }
  }

  @Override
  public long applied() {
    return segment.applied();
  }

  @Override
  public void apply(Frame run) {
    long from = run.first();
    long last = segment.last();
    long end = segment.position();
    for (Entry entry : run.entries()) {
      if (entry.sequence() != last + 1) {
        continue; // The segment compares a repeated entry, and refuses one after a gap.
      }
      long bytes = entry.payload() == null ? 0 : entry.payload().length + 1L;
      // Lines from before a crash stay in their segment, even if the limit is lower now.
      if (end > 0 && end >= segment.size() && end + bytes > segmentBytes) {
        if (from <= last) {
          segment.apply(run.slice(from, last));
        }
        roll();
        from = entry.sequence();
        end = 0;
      }
      last++;
      end += bytes;
    }
    segment.apply(run.slice(from, run.last()));
  }

  private void roll() {
    segment.flush();
    Path full = Segments.file(log, base);
    long next = segment.last() + 1;
    try {
      if (base == 1) {
        LogFingerprint fingerprint = FingerprintReader.scan(full, FileFormat.LINES, next - 1);
        disk.replace(FingerprintReader.savedFile(log), fingerprint + "\n");
      }
      LineApplier previous = segment;
      segment = LineApplier.openSegment(log, next, disk);
      base = next;
      previous.close();
      disk.delete(LogCheckpoint.file(full));
    } catch (IOException e) {
      // The next segment may exist, so only a new writer can tell where to continue.
      throw new RsmException(
          "cannot start a new segment in %s: %s. Lines up to %s are safe. Free disk space or repair the disk"
              .formatted(log, e, next - 1),
          false,
          e);
    }
  }

  @Override
  public void flush() {
    segment.flush();
  }

  @Override
  public void close() {
    try (lock) {
      segment.close();
    } catch (IOException e) {
      throw new RsmException("cannot close " + log + ": " + e, false, e);
    }
  }
}
