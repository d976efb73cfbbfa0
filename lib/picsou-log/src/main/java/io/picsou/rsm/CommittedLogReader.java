package io.picsou.rsm;

import io.picsou.core.entry.Frame;
import java.time.Duration;
import java.util.Map;

/**
 * Reads the committed log of a replicated state machine from one of its replicas. Entries are
 * returned in order, starting after the position at which the reader was opened. A gap is never
 * skipped silently.
 *
 * <p>Only one thread may read. Any thread may call {@link #close}, which ends a waiting {@link
 * #read}.
 *
 * <p>In a Connect worker, {@link #read} and {@link #marks} run on another thread than the one that
 * opens and closes the reader. A stopping task waits up to 2 s for them before it closes the
 * reader.
 */
public interface CommittedLogReader extends AutoCloseable {
  /**
   * Returns the next entries. It waits for the first one, and adds those that are available without
   * waiting.
   *
   * @param maxBytes the approximate limit of the encoded size; at least one entry always fits
   * @param timeout how long to wait for the first entry
   * @return null on timeout, or if the reader was closed
   * @throws RsmException if reading cannot continue, because of corruption, a gap or a server that
   *     stays unreachable
   */
  Frame read(int maxBytes, Duration timeout) throws InterruptedException;

  /**
   * Returns why the log did not respond to the last {@link #read}, for example because a server is
   * unreachable or a file does not exist yet. Returns null if it responded, even with no new entry.
   */
  default String outage() {
    return null;
  }

  /**
   * Returns metadata to store with an entry's sequence number in the connector's offset, such as a
   * hash by which a later reader recognizes its log. It is passed back in {@link LogPosition}. The
   * key {@code seq} is reserved.
   *
   * @param sequence an entry of the frame that {@link #read} returned last
   */
  default Map<String, String> marks(long sequence) {
    return Map.of();
  }

  @Override
  void close();
}
