package io.picsou.rsm.file;

import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.Frame;
import io.picsou.log.FileChecksum;
import io.picsou.log.FileOffset;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Detects offsets that a {@link FileChecksum} cannot tie to one log. If an application only repeats
 * itself for a while, it writes the same bytes after a restore too.
 */
final class RepeatedEntries {
  private RepeatedEntries() {}

  /** Returns whether no entry in the checksum's last window is unique there. */
  static boolean precede(FileOffset offset, Path log, FileFormat format) throws IOException {
    int framingBytes = format == FileFormat.LINES ? 1 : EntryCodec.PREFIX_BYTES + Long.BYTES;
    for (long count = 2; ; count *= 4) {
      List<ByteBuffer> entries = contents(count, offset, log, format);
      Map<ByteBuffer, Integer> occurrences = new HashMap<>();
      long bytes = 0;
      for (int taken = 1; taken <= entries.size(); taken++) {
        ByteBuffer entry = entries.get(entries.size() - taken);
        occurrences.merge(entry, 1, Integer::sum);
        bytes += entry.remaining() + framingBytes;
        if (taken > 1 && bytes >= FileChecksum.WINDOW_BYTES) {
          return !occurrences.containsValue(1);
        }
      }
      if (entries.size() < count) {
        return false; // The window covers the whole log.
      }
    }
  }

  private static List<ByteBuffer> contents(
      long count, FileOffset offset, Path log, FileFormat format) throws IOException {
    List<ByteBuffer> contents = new ArrayList<>();
    for (Frame frame :
        new DuplicateCheck(log, format).lastEntries(count, offset.sequence(), offset.position())) {
      for (int at = 0; at < frame.sizeBytes(); at += frame.sizeAt(at)) {
        ByteBuffer content = format.content(frame, at);
        // The content of a record begins with its sequence number, which never repeats.
        contents.add(format == FileFormat.LINES ? content : content.position(Long.BYTES));
      }
    }
    return contents;
  }
}
