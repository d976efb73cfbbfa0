package io.picsou.rsm.file;

import io.picsou.core.entry.Frame;
import io.picsou.core.vouch.LogTail;
import io.picsou.log.FileChecksum;
import io.picsou.log.FileOffset;
import io.picsou.rsm.RsmException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares entries that arrive again with those in a copy, because a sequence number does not say
 * which log an entry is from. Commit proofs may differ between replicas, and are not compared.
 *
 * <p>It keeps no file open, so that a trim frees the space at once. Not thread-safe.
 */
final class DuplicateCheck {
  private static final Logger LOG = LoggerFactory.getLogger(DuplicateCheck.class);

  /**
   * The first entries of the copy from a sequence number on.
   *
   * @param from is below the first of them if the copy was trimmed or has a gap there
   * @param end the byte position after them
   */
  private record Block(long from, Frame entries, Path file, long end) {}

  private final Path path;
  private final FileFormat format;
  private Block block;
  private boolean warned;

  DuplicateCheck(Path path, FileFormat format) {
    this.path = path;
    this.format = format;
  }

  /**
   * Fails unless the copy has the same content for those entries of a frame that it still holds.
   *
   * @param last the last entry of the copy
   * @param end the byte position after that entry
   */
  void verify(Frame run, long last, long end) {
    try {
      try {
        compare(run, last, end, /* searches= */ true);
      } catch (RsmException e) {
        // The search may have found a record inside a payload. Only a scan is certain.
        block = null;
        compare(run, last, end, /* searches= */ false);
      }
    } catch (IOException e) {
      throw new RsmException(
          "cannot compare entry %s with %s: %s".formatted(run.first(), path, e), true, e);
    }
  }

  /** Reads the last entries of a copy that reaches at least this one. */
  LogTail tail(long reached) throws IOException {
    long last = reached;
    long end = 0;
    if (format == FileFormat.LINES) {
      // Only the checkpoint says which lines the last ones are.
      Path file =
          Files.isDirectory(path)
              ? Segments.file(
                  path, Objects.requireNonNullElse(Segments.bases(path).floor(Long.MAX_VALUE), 1L))
              : path;
      FileOffset saved = StoredOffset.load(LogCheckpoint.file(file)).orElse(null);
      try (FileChannel channel = FileChannel.open(file)) {
        if (saved == null || !FileChecksum.matches(channel, format, saved)) {
          return LogTail.NONE;
        }
      }
      last = saved.sequence();
      end = saved.position();
    }
    LogTail tail = LogTail.NONE;
    for (Frame entries : lastEntries(LogTail.MAX_ENTRIES, last, end)) {
      tail = tail.append(entries);
    }
    return tail;
  }

  /**
   * Reads some entries up to this one, as far as the file holds them.
   *
   * @param end the byte position after that entry
   */
  List<Frame> lastEntries(long count, long last, long end) throws IOException {
    List<Frame> frames = new ArrayList<>();
    for (long next = Math.max(1, last - count + 1); next <= last; ) {
      block = read(next, last, end, /* searches= */ true);
      if (block == null || block.entries().first() > last) {
        break;
      }
      Frame entries = block.entries();
      frames.add(entries.slice(entries.first(), Math.min(last, entries.last())));
      next = entries.last() + 1;
    }
    return frames;
  }

  private void compare(Frame run, long last, long end, boolean searches) throws IOException {
    for (long next = run.first(); next <= Math.min(run.last(), last); ) {
      if (block == null || next < block.from() || next > block.entries().last()) {
        block = read(next, last, end, searches);
      }
      long first = block == null ? last + 1 : block.entries().first();
      if (next < first) {
        skip(run.slice(next, next), first);
        next = first;
      } else {
        long to = Math.min(Math.min(run.last(), last), block.entries().last());
        requireEqual(run.slice(next, to), block.entries().slice(next, to));
        next = to + 1;
      }
    }
  }

  private void skip(Frame entry, long firstHeld) throws IOException {
    if (Files.isDirectory(path) && FirstEntry.contradicts(path, entry)) {
      throw difference(entry.first());
    }
    if (!warned) {
      warned = true;
      LOG.warn(
          "{} does not hold entries {} to {}, so they are skipped without a comparison",
          path,
          entry.first(),
          firstHeld - 1);
    }
  }

  private void requireEqual(Frame offered, Frame stored) {
    int inOffered = 0;
    int inStored = 0;
    for (long sequence = offered.first(); sequence <= offered.last(); sequence++) {
      if (!format.content(offered, inOffered).equals(format.content(stored, inStored))) {
        throw difference(sequence);
      }
      inOffered += offered.sizeAt(inOffered);
      inStored += stored.sizeAt(inStored);
    }
  }

  private RsmException difference(long sequence) {
    return RsmException.fatal(
        ("%s has an entry %s that differs from the one that has arrived. Either the file is damaged,"
                + " or it is a copy of another log. Nothing was overwritten. See"
                + " docs/troubleshooting.md#another-log")
            .formatted(path, sequence));
  }

  /** Returns null if a trim has left no entries at all. */
  private Block read(long from, long last, long end, boolean searches) throws IOException {
    Path file = path;
    long base = 1;
    Long nextBase = null;
    if (Files.isDirectory(path)) {
      NavigableSet<Long> bases = Segments.bases(path);
      base = bases.isEmpty() ? 1 : bases.floor(Math.max(from, bases.first()));
      file = Segments.file(path, base);
      nextBase = bases.higher(base);
    }
    if (base > last) {
      return null;
    }
    try (FileChannel channel = FileChannel.open(file)) {
      EntryScanner scanner;
      if (block != null && block.file().equals(file) && from == block.entries().last() + 1) {
        scanner = format.scanner(file, channel, block.end(), from);
      } else if (from > base && format == FileFormat.LINES && nextBase == null) {
        scanner =
            format.scanner(
                file, channel, LineScanner.startOfLast(last - from + 1, channel, end), from);
      } else if (from > base && format == FileFormat.RECORDS && searches) {
        boolean hasEnd = end > LogHeader.BYTES && (nextBase == null || nextBase > last);
        scanner =
            LogSearch.scannerBefore(from, file, channel, base, last, hasEnd ? end : channel.size());
      } else {
        scanner = format.scanner(file, channel, format.headerBytes(), base);
      }
      Frame frame;
      do {
        frame = scanner.next(LogScanner.BLOCK_BYTES);
      } while (frame != null && frame.last() < from);
      if (frame != null) {
        return new Block(from, frame, file, scanner.offset());
      }
      if (format != FileFormat.LINES || nextBase == null || scanner.offset() < channel.size()) {
        throw new CorruptLogException(
            file, scanner.nextSequence(), scanner.offset(), "it is incomplete or missing");
      }
    }
    // The user has compressed or deleted the text segments in between.
    Block later = read(nextBase, last, end, searches);
    return later == null ? null : new Block(from, later.entries(), later.file(), later.end());
  }
}
