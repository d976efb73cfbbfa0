package io.picsou.rsm.file;

import static java.nio.file.StandardOpenOption.READ;

import io.picsou.core.entry.Frame;
import io.picsou.log.FileBytes;
import io.picsou.log.FileChecksum;
import io.picsou.log.FileOffset;
import io.picsou.rsm.RsmException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Objects;
import java.util.Optional;

/**
 * An open file or segment that may grow. After every read, it verifies that the bytes before the
 * new entries are still those that were read, so it never joins two logs. At the end of the file,
 * it reads again only after the size or modification time has changed, or while it waits for {@link
 * UnwrittenPages}. Not thread-safe.
 */
final class FollowedFile implements OpenFile {
  private static final String REMEDY =
      "Put the original back and restart the task. Do not reset the offsets. To follow a rotated text log, set file.rotated.pattern. To replicate the new content, give it another rsm.id, topic and target";

  private final Path path;
  private final FileFormat format;
  private final long base;
  private final FileOffset start;
  private final boolean positionIsHint;
  private final FileChannel channel;
  private final ReaderSync sync;
  private final UnwrittenPages pages;

  /** Identifies the opened file, to detect its replacement. Null if the file system has no keys. */
  private final Object fileKey;

  /** Both are null until the header of the file is complete. */
  private EntryScanner scanner;

  private FileChecksum checksum;

  /** The returned entries that the checksum does not cover yet, or null. */
  private Frame uncovered;

  private long last;
  private boolean atEnd;

  /** The file's attributes from before the last read that reached its end, or null if unknown. */
  private Stamp stamp;

  /**
   * The size, and the time of the last change, which is null if the path has stopped naming the
   * file.
   */
  private record Stamp(long size, FileTime modified) {}

  /**
   * Opens a file for reading after an offset.
   *
   * @param base the sequence number that is expected first in the file
   * @param positionIsHint whether to ignore a wrong byte position in an offset without a checksum
   * @param sync makes entries durable before they are returned, or null if they need not be
   * @throws NoSuchFileException if there is no such file
   */
  FollowedFile(
      Path path,
      FileFormat format,
      long base,
      FileOffset start,
      boolean positionIsHint,
      ReaderSync sync,
      UnwrittenPages pages)
      throws IOException {
    this(
        path,
        Files.readAttributes(path, BasicFileAttributes.class).fileKey(),
        sync == null ? FileChannel.open(path, READ) : sync.open(path),
        format,
        base,
        start,
        positionIsHint,
        sync,
        pages);
  }

  /** Takes over a file that is open already. */
  FollowedFile(
      Path path,
      Object fileKey,
      FileChannel channel,
      FileFormat format,
      long base,
      FileOffset start,
      boolean positionIsHint,
      ReaderSync sync,
      UnwrittenPages pages) {
    this.pages = pages;
    this.path = path;
    this.format = format;
    this.base = base;
    this.start = start;
    this.positionIsHint = positionIsHint;
    this.last = start.sequence();
    this.fileKey = fileKey;
    this.sync = sync;
    this.channel = channel;
  }

  /**
   * {@inheritDoc}
   *
   * @throws RsmException if the file no longer has the bytes that were read from it
   */
  @Override
  public Frame next(int maxBytes) throws IOException {
    Stamp currentStamp = atEnd ? readStamp() : null;
    if (atEnd && currentStamp.equals(stamp) && !pages.hasFound()) {
      return null;
    }
    pages.beginRead();
    Frame frame = scanner != null || seekToStart() ? readFrame(maxBytes) : null;
    atEnd = frame == null;
    stamp = currentStamp;
    return frame;
  }

  long size() throws IOException {
    return channel.size();
  }

  private Frame readFrame(int maxBytes) throws IOException {
    FileOffset before = offsetAfter(last);
    try {
      uncovered = scanner.next(maxBytes);
    } catch (RsmException e) {
      verify(before); // Another file's bytes would look like corruption.
      throw e;
    }
    verify(before);
    last = uncovered == null ? last : uncovered.last();
    return uncovered;
  }

  private void verify(FileOffset offset) throws IOException {
    if (!FileChecksum.matches(channel, format, offset)) {
      long size = channel.size();
      String finding =
          size < offset.position() ? "has shrunk to " + size + " bytes" : "has other content now";
      throw anotherLog(path, finding, offset.sequence());
    }
  }

  /** Creates the scanner. Returns false while the header is incomplete. */
  private boolean seekToStart() throws IOException {
    if (format == FileFormat.RECORDS && last < base && isHeaderUnwritten()) {
      return false;
    }
    if (format == FileFormat.RECORDS && !LogHeader.isComplete(channel, path)) {
      if (last >= base) {
        throw anotherLog(path, "ends at entry " + (base - 1), last);
      }
      return false;
    }
    boolean altered = last >= base && hasAlteredSequence();
    long position = format.headerBytes();
    if (last >= base) {
      position = altered ? scanToStart() : startPosition();
    }
    checksum = FileChecksum.read(channel, format, position);
    if (last >= base && start.hasChecksum() && !altered) {
      verify(start);
    }
    scanner = format.scanner(path, channel, position, last + 1, pages);
    if (sync != null) {
      scanner = new DurableScanner(scanner, channel, sync);
    }
    return true;
  }

  private boolean isHeaderUnwritten() throws IOException {
    return channel.size() > LogHeader.BYTES && pages.mayChange(channel, 0, LogHeader.BYTES);
  }

  /**
   * Returns whether the position and checksum belong to another entry of this file, as they do
   * after a user has changed only the sequence number of an offset.
   */
  private boolean hasAlteredSequence() throws IOException {
    if (format != FileFormat.RECORDS || !start.hasChecksum()) {
      return false;
    }
    long original = FileChecksum.read(channel, format, start.position()).sequenceOf(start);
    return original != start.sequence() && LogSearch.endsAt(channel, start.position(), original);
  }

  private long startPosition() throws IOException {
    if (start.hasChecksum()
        || (format == FileFormat.RECORDS && LogSearch.endsAt(channel, start.position(), last))) {
      return start.position();
    }
    long found = scanToStart();
    if (start.position() > 0 && found != start.position() && !positionIsHint) {
      throw anotherLog(path, "has entries of other sizes now", last);
    }
    return found;
  }

  private long scanToStart() throws IOException {
    EntryScanner scan = format.scanner(path, channel, format.headerBytes(), base);
    if (format == FileFormat.RECORDS) {
      LogCheckpoint saved = LogCheckpoint.load(path, channel);
      if (saved.sequence() >= base && saved.sequence() <= last) {
        scan = format.scanner(path, channel, saved.offset(), saved.sequence() + 1);
      }
    }
    while (scan.nextSequence() <= last) {
      Frame frame = scan.next(LogScanner.BLOCK_BYTES);
      if (frame == null) {
        throw anotherLog(path, "ends at entry " + (scan.nextSequence() - 1), last);
      }
      if (frame.last() > last) {
        Frame unread = frame.slice(Math.max(frame.first(), last + 1), frame.last());
        return scan.offset() - format.stored(unread).remaining();
      }
    }
    return scan.offset();
  }

  @Override
  public FileOffset offsetAfter(long sequence) {
    uncovered = format.addUpTo(sequence, uncovered, checksum);
    return checksum.offset(sequence);
  }

  /** Returns the offset after all entries that were read, if any of them is in this file. */
  Optional<FileOffset> end() {
    return scanner == null || last < base ? Optional.empty() : Optional.of(offsetAfter(last));
  }

  long base() {
    return base;
  }

  /** Returns the byte position after the last returned entry, or 0 until the header was read. */
  @Override
  public long position() {
    return scanner == null ? 0 : scanner.offset();
  }

  @Override
  public TornTail tail() {
    return scanner == null ? null : scanner.tail();
  }

  @Override
  public boolean awaitsPages() {
    return atEnd && pages.hasFound();
  }

  /** Returns whether the path had stopped naming this file before it was read to its end. */
  boolean isGone() {
    return stamp != null && stamp.modified() == null && !awaitsPages();
  }

  @Override
  public byte[] rest() throws IOException {
    ByteBuffer rest = ByteBuffer.allocate(tail() == null ? 0 : (int) tail().bytes());
    FileBytes.read(channel, rest, position());
    return rest.array();
  }

  /** Returns the open file if it begins the log, and otherwise null. */
  FileChannel channelIfFirst() {
    return base == 1 ? channel : null;
  }

  /**
   * Opens the file once more. An NFS client then asks the server for its attributes, which it
   * otherwise caches for up to a minute.
   */
  void revalidate(Disk disk) throws IOException {
    try {
      disk.open(path, READ).close();
    } catch (FileSystemException e) {
      // The next read notices a missing file, and the open one stays readable without permission.
    }
  }

  /** Fails if the file that has replaced this one differs in any byte that was read from it. */
  void verifyReplacement() throws IOException {
    if (Files.isDirectory(path)) {
      return; // The file has become the first segment.
    }
    long end = Math.min(position(), channel.size());
    ByteBuffer before = ByteBuffer.allocate(FileBytes.PIECE_BYTES);
    ByteBuffer now = ByteBuffer.allocate(FileBytes.PIECE_BYTES);
    try (FileChannel replacement = FileChannel.open(path, READ)) {
      for (long at = format.headerBytes(); at < end; at += FileBytes.PIECE_BYTES) {
        int length = (int) Math.min(FileBytes.PIECE_BYTES, end - at);
        FileBytes.read(channel, before.clear().limit(length), at);
        FileBytes.read(replacement, now.clear().limit(length), at);
        int differing = before.flip().mismatch(now.flip());
        if (differing >= 0) {
          throw anotherLog(path, "has other content at byte " + (at + differing) + " now", last);
        }
      }
    } catch (NoSuchFileException e) {
      // A trim has deleted the segment, so only the offset's checksum identifies the log.
    }
  }

  static RsmException removed(Path path, long read) {
    return new ReplacedLogException(
        "%s was removed while it was being read, after entry %s. %s".formatted(path, read, REMEDY));
  }

  private Stamp readStamp() throws IOException {
    try {
      BasicFileAttributes found = Files.readAttributes(path, BasicFileAttributes.class);
      return Objects.equals(found.fileKey(), fileKey)
          ? new Stamp(found.size(), found.lastModifiedTime())
          : new Stamp(channel.size(), null);
    } catch (NoSuchFileException e) {
      return new Stamp(channel.size(), null);
    }
  }

  static RsmException anotherLog(Path path, String finding, long read) {
    return new ReplacedLogException(
        "%s %s, but entries up to %s were read from it before: it was rotated, truncated or replaced. %s"
            .formatted(path, finding, read, REMEDY));
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
