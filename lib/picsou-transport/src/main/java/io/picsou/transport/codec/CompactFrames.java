package io.picsou.transport.codec;

import static io.picsou.core.entry.EntryCodec.OVERHEAD_BYTES;
import static io.picsou.core.entry.EntryCodec.PREFIX_BYTES;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import io.picsou.core.entry.EntryCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Predicate;
import java.util.zip.CRC32C;

/**
 * Zeroes the fields of entries that a receiver can compute, so that compression removes them. It
 * works in place on a serialized batch, whose size and limits therefore stay the same. A compact
 * frame differs from the format of {@link EntryCodec} as follows:
 *
 * <ul>
 *   <li>The length of each entry counts only its headers.
 *   <li>After the first entry, checksums and sequence numbers are zero.
 *   <li>A digest of those checksums is added to the first checksum. It starts at 0, and each
 *       checksum extends it to {@code digest * FACTOR + checksum}, modulo 2^32.
 * </ul>
 *
 * <p>The sender uses the stored checksums, so the check remains end-to-end. If any entry is
 * corrupt, the restored frame has a wrong first checksum, and is rejected like any other corrupt
 * frame.
 */
final class CompactFrames {
  /** The factor is odd, so that a change of any one checksum changes the digest. */
  private static final int FACTOR = 0x7f4a7c15;

  private static final int KEY_LENGTH_AT = 16;
  private static final int PAYLOAD_LENGTH_AT = 20;

  /** The tags of the nested fields that lead from a batch to a frame. */
  private static final int[] TAGS = {BatchParser.MESSAGE, BatchParser.DATA, BatchParser.DATA_FRAME};

  private CompactFrames() {}

  /** Compacts all frames. Returns false if one is malformed, which leaves the buffer unusable. */
  static boolean compact(ByteBuffer batch) {
    try {
      return visit(CodedInputStream.newInstance(batch), batch, 0, CompactFrames::compactFrame);
    } catch (IOException e) {
      throw new IllegalArgumentException("not a serialized batch", e);
    }
  }

  /**
   * Restores all frames of an untrusted batch. Malformed frames stay malformed.
   *
   * @throws IOException if the batch around the frames is malformed
   */
  static void restore(ByteBuffer batch) throws IOException {
    visit(CodedInputStream.newInstance(batch), batch, 0, CompactFrames::restoreFrame);
  }

  /** Converts every frame, and returns whether all were well-formed. */
  private static boolean visit(
      CodedInputStream in, ByteBuffer batch, int depth, Predicate<ByteBuffer> conversion)
      throws IOException {
    if (depth == TAGS.length) {
      int length = in.getBytesUntilLimit();
      int start = in.getTotalBytesRead();
      in.skipRawBytes(length);
      return length >= OVERHEAD_BYTES && conversion.test(batch.slice(start, length));
    }
    boolean wellFormed = true;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (tag == TAGS[depth]) {
        int outer = in.pushLimit(BatchParser.length(in));
        wellFormed &= visit(in, batch, depth + 1, conversion);
        in.popLimit(outer);
      } else if (!in.skipField(tag)) {
        throw new InvalidProtocolBufferException("an end-group tag without a start-group tag");
      }
    }
    return wellFormed;
  }

  private static boolean compactFrame(ByteBuffer frame) {
    long first = EntryCodec.sequenceAt(frame, 0);
    int digest = 0;
    int at = 0;
    for (long sequence = first; frame.limit() - at >= OVERHEAD_BYTES; sequence++) {
      int size = EntryCodec.claimedSizeAt(frame, at);
      if (size < 0 || size > frame.limit() - at || EntryCodec.sequenceAt(frame, at) != sequence) {
        return false;
      }
      frame.putInt(at, frame.getInt(at) - lengthWithoutHeaders(frame, at));
      if (at > 0) {
        digest = digest * FACTOR + EntryCodec.checksumAt(frame, at);
        EntryCodec.renumber(frame, at, 0, 0);
      }
      at += size;
    }
    EntryCodec.renumber(frame, 0, first, EntryCodec.checksumAt(frame, 0) + digest);
    return at == frame.limit();
  }

  private static boolean restoreFrame(ByteBuffer frame) {
    long first = EntryCodec.sequenceAt(frame, 0);
    CRC32C crc = new CRC32C();
    int digest = 0;
    int at = 0;
    for (long sequence = first; frame.limit() - at >= OVERHEAD_BYTES; sequence++) {
      frame.putInt(at, frame.getInt(at) + lengthWithoutHeaders(frame, at));
      int size = EntryCodec.claimedSizeAt(frame, at);
      if (size < 0 || size > frame.limit() - at) {
        return false;
      }
      if (at > 0) {
        EntryCodec.renumber(frame, at, sequence, 0); // The checksum covers the sequence number.
        crc.reset();
        crc.update(frame.array(), frame.arrayOffset() + at + PREFIX_BYTES, size - PREFIX_BYTES);
        int checksum = (int) crc.getValue();
        EntryCodec.renumber(frame, at, sequence, checksum);
        digest = digest * FACTOR + checksum;
      }
      at += size;
    }
    EntryCodec.renumber(frame, 0, first, EntryCodec.checksumAt(frame, 0) - digest);
    return at == frame.limit();
  }

  /** An overflow is harmless, because it is the same at both ends, and lengths are checked. */
  private static int lengthWithoutHeaders(ByteBuffer frame, int at) {
    int key = Math.max(0, frame.getInt(at + KEY_LENGTH_AT));
    int payload = Math.max(0, frame.getInt(at + PAYLOAD_LENGTH_AT));
    return OVERHEAD_BYTES - PREFIX_BYTES + key + payload;
  }
}
