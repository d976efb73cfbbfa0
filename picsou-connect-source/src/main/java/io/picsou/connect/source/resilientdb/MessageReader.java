package io.picsou.connect.source.resilientdb;

import io.picsou.core.entry.EntryCodec;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Reads the consensus messages in a replica's log files, and follows the files as they grow. Not
 * thread-safe.
 */
final class MessageReader implements AutoCloseable {
  private static final long MAX_BLOCK = 2L * EntryCodec.MAX_ENTRY_BYTES;

  /** The end of a block has the hash and the signature of its message. */
  private static final int TAIL_BYTES = 512;

  private final ReplicaDirectory directory;
  private final Consumer<String> onDamage;

  /** The current file, or null before the first one is opened. */
  private LogFile file;

  /** The file system's key of the current file, which survives a rename. */
  private Object key;

  private FileChannel channel;
  private long position;

  /** The bytes before {@link #position}, by which an overwritten file is recognized. */
  private ByteBuffer tail;

  /** Whether the rest of the current file is skipped. */
  private boolean damaged;

  /** A message, and the ID of the node that signed it. */
  record Signed(RequestMessage message, long signer) {}

  private static final class DamageException extends IOException {
    private static final long serialVersionUID = 1L;

    private DamageException(String what) {
      super(what);
    }
  }

  /**
   * @param onDamage receives a description of any damage. Unless it throws, reading continues with
   *     the next file.
   */
  MessageReader(Path directory, Consumer<String> onDamage) {
    this.directory = new ReplicaDirectory(directory);
    this.onDamage = onDamage;
  }

  /** Opens the oldest file that may contain a sequence number. Returns whether there is one. */
  boolean seek(long sequence) throws IOException {
    return open(directory.first(sequence));
  }

  /** Returns whether the current file has been deleted, moved away or overwritten. */
  boolean isReplaced() throws IOException {
    if (directory.hasLost(key) || channel.size() < position) {
      return true;
    }
    return tail != null && !read(position - tail.remaining(), tail.remaining()).equals(tail);
  }

  /**
   * Returns the signed messages of the next block, or null if no complete block follows yet. A
   * replica logs unsigned messages too, before it rejects them.
   */
  List<Signed> next() throws IOException {
    List<Signed> messages = readBlock();
    if (messages != null || !directory.hasAfter(key)) {
      return messages;
    }
    // The replica may have written more blocks just before it finished the file.
    messages = readBlock();
    if (messages != null) {
      return messages;
    }
    if (!damaged && position > 0 && position < channel.size()) {
      reportDamage("has an unfinished block");
    }
    if (!open(directory.next())) {
      return null;
    }
    directory.advance();
    return List.of();
  }

  private boolean open(LogFile next) throws IOException {
    Object found = next == null ? null : ReplicaDirectory.key(next.path());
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
    close();
    channel = opened;
    file = next;
    key = found;
    position = 0;
    tail = null;
    damaged = false;
    return true;
  }

  private List<Signed> readBlock() throws IOException {
    try {
      return damaged ? null : parseBlock();
    } catch (DamageException e) {
      reportDamage(e.getMessage());
      return null;
    }
  }

  private List<Signed> parseBlock() throws IOException {
    long size = channel.size();
    if (size - position < Long.BYTES) {
      return null;
    }
    long length = read(position, Long.BYTES).getLong();
    if (length < 0 || length > MAX_BLOCK) {
      throw new DamageException("has a block of " + length + " bytes");
    }
    long end = position + Long.BYTES + length;
    // The first block may still change while it is the only one, because a restarting replica
    // rewrites it.
    if (size < end || (position == 0 && size == end)) {
      return null;
    }
    ByteBuffer block = read(position + Long.BYTES, (int) length);
    List<byte[]> records = records(block);
    // The first block holds the view. All others hold pairs of a message and its signature.
    List<Signed> messages = position == 0 ? List.of() : signed(records);
    tail = block.position(Math.max(0, block.limit() - TAIL_BYTES));
    position = end;
    return messages;
  }

  private ByteBuffer read(long at, int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
    while (bytes.hasRemaining()) {
      if (channel.read(bytes, at + bytes.position()) < 0) {
        throw new EOFException(file.path() + " became shorter");
      }
    }
    return bytes.flip();
  }

  private static List<byte[]> records(ByteBuffer block) throws DamageException {
    List<byte[]> records = new ArrayList<>();
    while (block.hasRemaining()) {
      long length = block.remaining() < Long.BYTES ? -1 : block.getLong();
      if (length < 0 || length > block.remaining()) {
        throw new DamageException("has a record that does not fit into its block");
      }
      byte[] record = new byte[(int) length];
      block.get(record);
      records.add(record);
    }
    return records;
  }

  private static List<Signed> signed(List<byte[]> records) throws DamageException {
    if (records.size() % 2 != 0) {
      throw new DamageException("has a message without a signature record");
    }
    List<Signed> messages = new ArrayList<>();
    try {
      for (int i = 0; i < records.size(); i += 2) {
        RequestMessage message = RequestMessage.parse(records.get(i));
        RequestMessage.signer(records.get(i + 1))
            .ifPresent(signer -> messages.add(new Signed(message, signer)));
      }
    } catch (IOException e) {
      throw new DamageException("has a message that cannot be read (" + e.getMessage() + ")");
    }
    return messages;
  }

  private void reportDamage(String what) {
    onDamage.accept(
        "Log file %s of ResilientDB %s at byte %s".formatted(file.path(), what, position));
    damaged = true;
  }

  @Override
  public void close() {
    if (channel != null) {
      try {
        channel.close();
      } catch (IOException e) {
        // The file was only read, so nothing is lost.
      }
    }
  }
}
