package io.picsou.lab.bench.workload;

import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.CommittedLogReader;
import java.nio.ByteBuffer;
import java.time.Duration;

/** Reads {@link Payloads} as an endless log that is always ready. */
public final class PayloadReader implements CommittedLogReader {
  /** A larger run would not stay in the CPU cache. */
  private static final int MAX_RUN_BYTES = 256 << 10;

  private final Payloads payloads;
  private long next;

  /** The payload of the entry {@link #next}. */
  private byte[] payload;

  private volatile boolean closed;

  /** Starts after a sequence number, or at the beginning for 0. */
  public PayloadReader(Payloads payloads, long after) {
    this.payloads = payloads;
    this.next = after + 1;
    this.payload = payloads.of(next);
  }

  @Override
  public Frame read(int maxBytes, Duration timeout) {
    if (closed) {
      return null;
    }
    long first = next;
    int fitting = Math.max(1, Math.min(maxBytes, MAX_RUN_BYTES) / nextBytes());
    ByteBuffer run = ByteBuffer.allocate(fitting * nextBytes());
    while (nextBytes() <= run.remaining()) {
      EntryCodec.encode(next, payload, 0, payload.length, run);
      payload = payloads.of(++next, payload);
    }
    int count = (int) (next - first);
    run.flip();
    return payloads.history() ? Frame.trusted(first, count, run) : Frame.uniform(first, count, run);
  }

  private int nextBytes() {
    return EntryCodec.OVERHEAD_BYTES + payload.length;
  }

  @Override
  public void close() {
    closed = true;
  }
}
