package io.picsou.lab.compare;

import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Reads the lines of a file as bytes. As in a link, only a line feed ends a line, and no byte is
 * decoded or dropped. Not thread-safe.
 */
final class LineInput implements Closeable {
  private final Path file;
  private final InputStream in;
  private final byte[] buffer = new byte[1 << 16];
  private int position;
  private int limit;
  private long count;

  LineInput(Path file) throws IOException {
    this.file = file;
    this.in = Files.newInputStream(file);
  }

  /** Returns the next line with its line feed, which a last line gets if it has none, or null. */
  byte[] next() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    count++;
    while (position < limit || fill()) {
      int start = position;
      while (position < limit && buffer[position] != '\n') {
        if (buffer[position] == 0) {
          throw new IOException(
              "Line %s of %s has a zero byte. The comparison needs a text log that is neither compressed nor in UTF-16."
                  .formatted(count, file));
        }
        position++;
      }
      line.write(buffer, start, position - start);
      if (line.size() >= SourceLog.MAX_LINE_BYTES) {
        throw new IOException(
            "Line %s of %s has more than %s bytes. The comparison needs a text log."
                .formatted(count, file, SourceLog.MAX_LINE_BYTES));
      }
      if (position < limit) {
        position++;
        return terminated(line);
      }
    }
    return line.size() == 0 ? null : terminated(line);
  }

  private boolean fill() throws IOException {
    position = 0;
    limit = in.readNBytes(buffer, 0, buffer.length);
    return limit > 0;
  }

  private static byte[] terminated(ByteArrayOutputStream line) {
    line.write('\n');
    return line.toByteArray();
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
