package io.picsou.log.digest;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/**
 * The files of a log at one moment, the oldest first. Their concatenation is the log.
 *
 * @param isText whether an entry is a line. Otherwise each file has a header, and then records
 * @param openFiles releases the files that are held open, so that a rotator cannot rename them
 */
public record LogSnapshot(List<Part> parts, boolean isText, Closeable openFiles)
    implements Closeable {
  /** Reads the uncompressed content of a file from its start. */
  public interface Content {
    InputStream open() throws IOException;
  }

  /** An entry whose number is recorded, and the byte of its file at which it ends. */
  public record Anchor(long entry, long position) {}

  /**
   * One file.
   *
   * @param bytes its size, or an estimate if it is compressed
   * @param limit how many bytes of its content belong to the snapshot
   * @param anchor null if only other files show the numbers of its entries
   */
  public record Part(String name, Content content, long bytes, long limit, Anchor anchor) {}

  @Override
  public void close() throws IOException {
    openFiles.close();
  }
}
