package io.picsou.rsm;

import io.picsou.core.entry.Frame;
import java.time.Duration;
import java.util.Map;

/**
 * Reads the committed log of a replicated state machine at one of its replicas, in sequence order
 * and without gaps, from the sequence it was opened at. A gap is never skipped silently.
 *
 * <p>Not thread-safe: one thread reads; {@link #close} may come from any thread and ends a waiting
 * {@link #read}.
 */
public interface CommittedLogReader extends AutoCloseable {
  /**
   * The next run of entries, as many as are there without waiting, up to a size.
   *
   * @param maxBytes roughly how many encoded bytes to return; at least one entry always fits
   * @param timeout how long to wait for the first one
   * @return null if none came within the timeout, or the reader was closed
   * @throws RsmException if the log cannot be read on: damage, a gap, a server that stays away
   */
  Frame read(int maxBytes, Duration timeout) throws InterruptedException;

  /**
   * Why the log gave no answer to the last {@link #read}, for people: a server is out of reach, a
   * file does not exist yet. Null if it did answer, be it without a new entry.
   */
  default String outage() {
    return null;
  }

  /**
   * What to keep with an entry's sequence in the connector's offset, such as a hash by which a
   * later reader knows its log again. It comes back in {@link LogPosition}. Any name will do but
   * {@code seq}.
   *
   * @param sequence an entry of the run that {@link #read} gave last
   */
  default Map<String, String> marks(long sequence) {
    return Map.of();
  }

  @Override
  void close();
}
