package io.picsou.rsm.resilientdb;

import io.picsou.core.entry.EntryCodec;
import io.picsou.rsm.RsmException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the write-ahead log in which a replica stores all consensus messages, and follows its files
 * as they grow.
 */
final class ReplicaLog implements BatchSource {
  /** How many bytes of messages one call reads ahead once it has a batch to return. */
  private static final int RUN_BYTES = 4 << 20;

  /** The maximum memory for later messages while a batch is not committed. */
  private static final long MAX_WAITING = 256L << 20;

  private static final long MAX_BLOCK = 2L * EntryCodec.MAX_ENTRY_BYTES;

  private final LogDirectory directory;
  private final CommitTally tally;

  /** The current file, or null before the first one is opened. */
  private LogFile file;

  /** The file system's key of the current file, which survives a rename. */
  private Object key;

  private FileChannel channel;
  private long position;
  private volatile boolean closed;

  ReplicaLog(Path directory, int replicas) {
    this.directory = new LogDirectory(directory);
    this.tally = new CommitTally(replicas);
  }

  @Override
  public synchronized List<Batch> from(long sequence) throws IOException {
    tally.drop(sequence);
    if (closed || file == null && !open(directory.first(sequence))) {
      return List.of();
    }
    long start = tally.bytes();
    while (!closed && (!tally.has(sequence) || tally.bytes() - start < RUN_BYTES)) {
      if (!readBlock(sequence) && !advanceToNextFile(sequence)) {
        break;
      }
      if (tally.bytes() > MAX_WAITING) {
        throw RsmException.fatal(
            "%s has no commit of batch %d, but %d MB of later messages. Read another replica."
                .formatted(this, sequence, MAX_WAITING >> 20));
      }
    }
    return tally.from(sequence);
  }

  @Override
  public boolean skips(long sequence) {
    return tally.hasAfter(sequence);
  }

  private boolean open(LogFile next) throws IOException {
    if (next == null) {
      return false;
    }
    Object found = LogDirectory.key(next.path());
    if (found == null) {
      return false;
    }
    FileChannel opened;
    try {
      opened = FileChannel.open(next.path());
    } catch (NoSuchFileException e) {
      // The file has just been renamed, and will be found under its new name.
      return false;
    }
    if (channel != null) {
      channel.close();
    }
    channel = opened;
    file = next;
    key = found;
    position = 0;
    return true;
  }

  /** Reads the next block if it is complete. Returns whether it did. */
  private boolean readBlock(long from) throws IOException {
    long size = channel.size();
    if (size < position) {
      throw damaged("lost its end");
    }
    if (size - position < Long.BYTES) {
      return false;
    }
    long length = read(position, Long.BYTES).getLong();
    if (length < 0 || length > MAX_BLOCK) {
      throw damaged("has a block of " + length + " bytes");
    }
    long end = position + Long.BYTES + length;
    // The first block may still change while it is the only one, because a restarting replica
    // rewrites it.
    if (size < end || position == 0 && size == end) {
      return false;
    }
    List<byte[]> records = records(read(position + Long.BYTES, (int) length));
    // The first block holds the view. All others hold pairs of a message and its signature.
    for (int i = 0; position > 0 && i < records.size(); i += 2) {
      Message message = parse(records.get(i));
      if (message.sequence() >= from) {
        tally.add(message);
      }
    }
    position = end;
    return true;
  }

  private ByteBuffer read(long at, int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
    while (bytes.hasRemaining()) {
      if (channel.read(bytes, at + bytes.position()) < 0) {
        throw new IOException("the file became shorter");
      }
    }
    return bytes.flip();
  }

  private List<byte[]> records(ByteBuffer block) {
    List<byte[]> records = new ArrayList<>();
    while (block.hasRemaining()) {
      long length = block.remaining() < Long.BYTES ? -1 : block.getLong();
      if (length < 0 || length > block.remaining()) {
        throw damaged("has a record that does not fit into its block");
      }
      byte[] record = new byte[(int) length];
      block.get(record);
      records.add(record);
    }
    return records;
  }

  private Message parse(byte[] record) {
    try {
      return Message.parse(record);
    } catch (IOException e) {
      throw damaged("has a message that cannot be read (" + e.getMessage() + ")");
    }
  }

  private RsmException damaged(String what) {
    return RsmException.fatal(
        ("Log file %s of ResilientDB %s at byte %d. Read the log of another replica, or restore"
                + " this one's.")
            .formatted(file.path(), what, position));
  }

  /**
   * Moves to the next file if the replica has finished the current one.
   *
   * @return whether there is more to read
   */
  private boolean advanceToNextFile(long from) throws IOException {
    if (!directory.hasAfter(key)) {
      return false;
    }
    // The replica may have written more blocks just before it finished the file.
    if (readBlock(from)) {
      return true;
    }
    if (position > 0 && position < channel.size()) {
      throw damaged("has an unfinished block");
    }
    return open(directory.next());
  }

  @Override
  public void close() {
    // Set before taking the lock, so that a long read ends.
    closed = true;
    synchronized (this) {
      if (channel != null) {
        try {
          channel.close();
        } catch (IOException e) {
          // The file was only read, so nothing is lost.
        }
      }
    }
  }

  @Override
  public String toString() {
    return "ResilientDB log in " + directory;
  }
}
