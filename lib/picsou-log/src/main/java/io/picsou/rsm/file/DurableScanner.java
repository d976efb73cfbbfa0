package io.picsou.rsm.file;

import io.picsou.core.entry.Frame;
import io.picsou.rsm.RsmException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Returns an entry only after a sync that began when it had been read. An earlier sync proves
 * nothing, even if the file was as long then, because a writer may replace a torn tail.
 *
 * <p>In a backlog, several frames share one sync. They end at the size that the file had after the
 * first of them, so a steady writer cannot delay them. Not thread-safe.
 */
final class DurableScanner implements EntryScanner {
  private static final int MAX_FRAMES = 32;
  private static final int MAX_BYTES = 4 << 20;

  /** A frame, and the file position after it. */
  private record Read(Frame frame, long end) {}

  private final EntryScanner scanner;
  private final FileChannel channel;
  private final ReaderSync sync;
  private final Queue<Read> ahead = new ArrayDeque<>();
  private long offset;
  private long nextSequence;

  DurableScanner(EntryScanner scanner, FileChannel channel, ReaderSync sync) {
    this.scanner = scanner;
    this.channel = channel;
    this.sync = sync;
    this.offset = scanner.offset();
    this.nextSequence = scanner.nextSequence();
  }

  @Override
  public Frame next(int maxBytes) throws IOException {
    sync.throwFailure();
    if (ahead.isEmpty()) {
      if (!readFrame(maxBytes)) {
        return null;
      }
      readAhead(maxBytes);
      sync.force(channel, nextSequence);
    }
    Read read = ahead.remove();
    offset = read.end();
    nextSequence = read.frame().last() + 1;
    return read.frame();
  }

  private void readAhead(int maxBytes) throws IOException {
    long size = channel.size();
    try {
      boolean hasMore = true;
      while (hasMore && scanner.offset() < size && hasRoom()) {
        hasMore = readFrame(maxBytes);
      }
    } catch (RsmException e) {
      // The scanner fails at the same entry again, once the earlier ones have been returned.
    }
  }

  private boolean hasRoom() {
    return ahead.size() < MAX_FRAMES
        && ahead.stream().mapToLong(read -> read.frame().sizeBytes()).sum() < MAX_BYTES;
  }

  private boolean readFrame(int maxBytes) throws IOException {
    Frame frame = scanner.next(maxBytes);
    return frame != null && ahead.add(new Read(frame, scanner.offset()));
  }

  @Override
  public long offset() {
    return offset;
  }

  @Override
  public long nextSequence() {
    return nextSequence;
  }

  @Override
  public TornTail tail() {
    return ahead.isEmpty() ? scanner.tail() : null;
  }
}
