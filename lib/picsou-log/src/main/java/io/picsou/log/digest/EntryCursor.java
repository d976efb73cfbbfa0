package io.picsou.log.digest;

import io.picsou.core.entry.EntryCodec;
import io.picsou.core.proof.Ed25519;
import io.picsou.core.proof.ProofVerifier;
import io.picsou.log.FileBytes;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.function.IntConsumer;

/** Hashes the entries of a {@link LogSnapshot} in order. Not thread-safe. */
final class EntryCursor implements Closeable {
  /**
   * A position between two entries.
   *
   * @param count how many entries were hashed before it, and the hash after them
   */
  record Mark(int part, long position, long count, long hash) {}

  /** The size of the header of a file of records. */
  private static final int HEADER_BYTES = 16;

  private final LogSnapshot log;
  private final PrefixHash hashing;
  private final IntConsumer onRead;
  private final MessageDigest sha = Ed25519.sha256();

  private InputStream in = InputStream.nullInputStream();
  private int part = -1;

  /** The bytes from {@link #at} to {@link #end} are unread. The first is at {@link #position}. */
  private byte[] buffer = new byte[FileBytes.PIECE_BYTES];

  private int at;
  private int end;
  private long position;
  private long count;
  private long hash;

  /** The bytes of a line whose line feed has not been found, or those from an invalid record on. */
  private long unfinished;

  /** The sequence number of the last record if it may follow a gap, and otherwise 0. */
  private long snapshotStart;

  private long sequence;

  /**
   * @param onRead gets the size of each read, and may end the work with an exception
   */
  EntryCursor(LogSnapshot log, PrefixHash hashing, IntConsumer onRead) {
    this.log = log;
    this.hashing = hashing;
    this.onRead = onRead;
  }

  /** Continues at a mark. A compressed file is not read again for a later mark in it. */
  void moveTo(Mark mark) throws IOException {
    if (mark.part() != part || mark.position() < position) {
      open(mark.part());
    }
    long distance = mark.position() - position;
    int buffered = (int) Math.min(distance, end - at);
    in.skipNBytes(distance - buffered);
    at += buffered;
    position = mark.position();
    count = mark.count();
    hash = mark.hash();
    unfinished = 0;
    sequence = 0;
    sha.reset();
  }

  private void open(int index) throws IOException {
    in.close();
    part = index;
    position = 0;
    at = 0;
    end = 0;
    in = InputStream.nullInputStream();
    in = log.parts().get(index).content().open();
  }

  /** Hashes the next entry, or returns false if no complete one is left. */
  boolean next() throws IOException {
    while (!(log.isText() ? nextLine() : nextRecord())) {
      if (part + 1 == log.parts().size() || (!log.isText() && unfinished > 0)) {
        return false;
      }
      open(part + 1);
    }
    hash = hashing.append(hash, ByteBuffer.wrap(sha.digest()).getLong());
    count++;
    return true;
  }

  /** A line may continue in the next file. */
  private boolean nextLine() throws IOException {
    while (fill(1)) {
      int lineEnd = FileBytes.lineEnd(buffer, at, end);
      sha.update(buffer, at, lineEnd - at);
      if (lineEnd < end) {
        unfinished = 0;
        skip(lineEnd + 1 - at);
        return true;
      }
      unfinished += end - at;
      skip(end - at);
    }
    return false;
  }

  /** Replicas may have different commit proofs for an entry, so these do not count. */
  private boolean nextRecord() throws IOException {
    if (position == 0 && fill(HEADER_BYTES)) {
      skip(HEADER_BYTES);
    }
    boolean hasSize = fill(EntryCodec.OVERHEAD_BYTES);
    int size = hasSize ? EntryCodec.claimedSizeAt(ByteBuffer.wrap(buffer), at) : 0;
    if (size <= 0 || !fill(size) || !EntryCodec.intactAt(ByteBuffer.wrap(buffer), at, size)) {
      unfinished = end > at ? Math.max(end - at, log.parts().get(part).bytes() - position) : 0;
      return false;
    }
    ByteBuffer bytes = ByteBuffer.wrap(buffer);
    long previous = sequence;
    sequence = EntryCodec.sequenceAt(bytes, at);
    boolean followsGap = sequence > previous + 1 && EntryCodec.decodeAt(bytes, at).isStart();
    snapshotStart = followsGap ? sequence : 0;
    int from = at + EntryCodec.PREFIX_BYTES;
    sha.update(buffer, from, ProofVerifier.contentEnd(bytes, at, size) - from);
    skip(size);
    return true;
  }

  private void skip(int bytes) {
    at += bytes;
    position += bytes;
  }

  /** Returns whether the file has that many unread bytes, which are then in the buffer. */
  private boolean fill(int bytes) throws IOException {
    if (end - at < bytes) {
      System.arraycopy(buffer, at, buffer, 0, end - at);
      end -= at;
      at = 0;
      buffer = bytes > buffer.length ? Arrays.copyOf(buffer, bytes) : buffer;
      long left = log.parts().get(part).limit() - position - end;
      int read = in.readNBytes(buffer, end, (int) Math.min(left, buffer.length - end));
      end += read;
      onRead.accept(read);
    }
    return end - at >= bytes;
  }

  /** Returns the position after the last entry. Call it only if {@link #next} has returned true. */
  Mark mark() {
    return new Mark(part, position, count, hash);
  }

  long unfinished() {
    return unfinished;
  }

  /** Returns the number of the last entry if it begins a snapshot after a gap, and otherwise 0. */
  long snapshotStart() {
    return snapshotStart;
  }

  /** Returns the index of the file that was read last. */
  int part() {
    return part;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
