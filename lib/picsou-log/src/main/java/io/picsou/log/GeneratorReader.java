package io.picsou.log;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.CommittedLogReader;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * A synthetic log that is always ready, with payloads of one size that are generated as they are
 * read. The content of entry k depends only on k and the size, so all replicas and all runs see the
 * same log.
 */
public final class GeneratorReader implements CommittedLogReader {
  private final EntryTemplate template;
  private final long limit;
  private final CountDownLatch closed = new CountDownLatch(1);
  private long next;

  private GeneratorReader(int payloadBytes, long after, long limit) {
    this.template = new EntryTemplate(payloadBytes);
    this.limit = limit;
    this.next = after + 1;
  }

  /** Opens an endless log, starting after a sequence number. */
  public static GeneratorReader open(int payloadBytes, long after) {
    return open(payloadBytes, after, Long.MAX_VALUE);
  }

  /**
   * Opens a finite log, starting after a sequence number.
   *
   * @param payloadBytes the size of every payload; an encoded entry must not exceed {@link
   *     EntryCodec#MAX_ENTRY_BYTES}
   * @param after the last entry to skip, or 0 for none
   * @param limit the last sequence number of the log
   */
  public static GeneratorReader open(int payloadBytes, long after, long limit) {
    int largest = EntryCodec.MAX_ENTRY_BYTES - EntryCodec.OVERHEAD_BYTES;
    if (payloadBytes < 0 || payloadBytes > largest) {
      throw new IllegalArgumentException(
          "payload of " + payloadBytes + " bytes, must be 0 to " + largest);
    }
    if (after < 0 || limit < 0) {
      throw new IllegalArgumentException("negative sequence: after " + after + ", limit " + limit);
    }
    return new GeneratorReader(payloadBytes, after, limit);
  }

  /**
   * Returns one entry of the log with the given payload size. This is slow, and meant for checking
   * results.
   */
  public static Entry entry(long sequence, int payloadBytes) {
    return new EntryTemplate(payloadBytes).run(sequence, 1).entries().get(0);
  }

  @Override
  public Frame read(int maxBytes, Duration timeout) throws InterruptedException {
    if (closed.getCount() == 0) {
      return null;
    }
    if (next > limit) {
      closed.await(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
      return null;
    }
    int count = (int) Math.min(template.fitting(next, maxBytes), limit - next + 1);
    Frame run = template.run(next, count);
    next = run.last() + 1;
    return run;
  }

  @Override
  public void close() {
    closed.countDown();
  }
}
