package io.picsou.rsm.file;

import io.picsou.core.entry.Frame;
import io.picsou.log.FileBytes;
import io.picsou.log.FileChecksum;
import io.picsou.log.FileOffset;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;

/**
 * Reads the lines of a file that does not grow, such as a gzip file, in one pass. Positions and
 * checksums count uncompressed bytes, so an offset stays valid when its file is compressed. Memory
 * is bounded by the longest line.
 */
final class StreamedFile implements OpenFile {
  private final InputStream in;
  private final FileChecksum checksum = FileChecksum.empty(FileFormat.LINES);
  private final LineScanner scanner;

  /** The content from {@link #windowStart} on. It includes the line that the scanner is at. */
  private byte[] window = new byte[8192];

  private long windowStart;
  private int windowLength;

  /** The returned lines that the checksum does not cover yet, or null. */
  private Frame uncovered;

  private boolean isClosed;

  StreamedFile(Path path, InputStream content, FileOffset start) {
    this.in = content;
    this.windowStart = start.position();
    this.scanner =
        new LineScanner(
            path, this::read, start.position(), start.sequence() + 1, UnwrittenPages.ignored());
  }

  @Override
  public synchronized Frame next(int maxBytes) throws IOException {
    if (isClosed) {
      throw new ClosedChannelException();
    }
    offsetAfter(scanner.nextSequence() - 1);
    skipToStart();
    uncovered = scanner.next(maxBytes);
    return uncovered;
  }

  private void skipToStart() throws IOException {
    while (checksum.position() < scanner.offset()) {
      long left = scanner.offset() - checksum.position();
      byte[] piece = in.readNBytes((int) Math.min(left, FileBytes.PIECE_BYTES));
      if (piece.length == 0) {
        throw new EOFException("the file ends before byte " + scanner.offset());
      }
      checksum.add(ByteBuffer.wrap(piece));
    }
  }

  private int read(byte[] into, long from) throws IOException {
    int count = 0;
    while (count >= 0 && windowStart + windowLength < from + into.length) {
      if (windowLength == window.length) {
        makeRoom();
      }
      count = in.read(window, windowLength, window.length - windowLength);
      windowLength += Math.max(0, count);
    }
    int length = (int) Math.min(into.length, windowStart + windowLength - from);
    System.arraycopy(window, (int) (from - windowStart), into, 0, length);
    return length;
  }

  private void makeRoom() {
    int dropped = (int) (scanner.offset() - windowStart);
    int kept = windowLength - dropped;
    int capacity = Math.max(kept + kept / 2, Math.min(2 * window.length, 1 << 20));
    byte[] next = capacity == window.length ? window : new byte[capacity];
    System.arraycopy(window, dropped, next, 0, kept);
    window = next;
    windowStart += dropped;
    windowLength = kept;
  }

  @Override
  public FileOffset offsetAfter(long sequence) {
    uncovered = FileFormat.LINES.addUpTo(sequence, uncovered, checksum);
    return checksum.offset(sequence);
  }

  @Override
  public long position() {
    return scanner.offset();
  }

  @Override
  public TornTail tail() {
    return scanner.tail();
  }

  @Override
  public synchronized byte[] rest() throws IOException {
    byte[] rest = new byte[tail() == null ? 0 : (int) tail().bytes()];
    read(rest, position());
    return rest;
  }

  @Override
  public boolean awaitsPages() {
    return false;
  }

  @Override
  public synchronized void close() throws IOException {
    isClosed = true;
    in.close();
  }
}
