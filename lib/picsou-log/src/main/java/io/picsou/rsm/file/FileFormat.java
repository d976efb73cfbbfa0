package io.picsou.rsm.file;

import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.Frame;
import io.picsou.core.proof.ProofVerifier;
import io.picsou.log.FileChecksum;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** How a file stores entries. */
enum FileFormat implements FileChecksum.Layout {
  /** A header, and then the encoded entries. */
  RECORDS,

  /** Each payload, followed by a line feed. */
  LINES;

  @Override
  public int headerBytes() {
    return this == RECORDS ? LogHeader.BYTES : 0;
  }

  EntryScanner scanner(Path path, FileChannel file, long position, long nextSequence) {
    return scanner(path, file, position, nextSequence, UnwrittenPages.ignored());
  }

  /** Returns a scanner that stops before pages that may not have been written yet. */
  EntryScanner scanner(
      Path path, FileChannel file, long position, long nextSequence, UnwrittenPages pages) {
    return this == RECORDS
        ? new LogScanner(path, file, position, nextSequence, pages)
        : new LineScanner(path, file, position, nextSequence, pages);
  }

  /** Returns the bytes that a file holds for entries that were read from it. */
  ByteBuffer stored(Frame entries) {
    ByteBuffer encoded = entries.sharedBytes();
    if (this == RECORDS) {
      return encoded;
    }
    int overhead = EntryCodec.OVERHEAD_BYTES;
    byte[] lines = new byte[entries.sizeBytes() - entries.count() * (overhead - 1)];
    for (int at = 0, end = 0; at < entries.sizeBytes(); ) {
      int length = entries.sizeAt(at) - overhead;
      encoded.get(at + overhead, lines, end, length);
      at += overhead + length;
      end += length;
      lines[end++] = '\n';
    }
    return ByteBuffer.wrap(lines);
  }

  /** Adds entries up to a sequence number to a checksum, and returns those that are left. */
  Frame addUpTo(long sequence, Frame entries, FileChecksum checksum) {
    int omittedBytes = this == RECORDS ? 0 : EntryCodec.OVERHEAD_BYTES - 1;
    return checksum.addUpTo(sequence, entries, omittedBytes, this::stored);
  }

  /** Returns what must be equal in all copies of the entry at an offset of a frame. */
  ByteBuffer content(Frame entries, int at) {
    ByteBuffer encoded = entries.sharedBytes();
    if (this == LINES) {
      return ByteBuffer.wrap(EntryCodec.decodeAt(encoded, at).payload());
    }
    int from = at + EntryCodec.PREFIX_BYTES;
    return encoded.slice(from, ProofVerifier.contentEnd(encoded, at, entries.sizeAt(at)) - from);
  }
}
