package io.picsou.common.metrics;

/**
 * Computes the lag of a consumer of a log, in entries, bytes and seconds. It samples the log's end
 * over time. The number of samples is bounded, so their resolution drops as the lag grows.
 * Thread-safe.
 */
public final class Backlog {
  private static final int MAX_SAMPLES = 64;

  /** The minimum time between two samples. It doubles whenever the samples fill their array. */
  private static final long SPACING_NANOS = 100_000_000;

  /**
   * The entries after the previous sample, up to this sequence number, arrived at this time or
   * later.
   */
  private record Sample(long sequence, long bytes, long nanos) {}

  private final Sample[] samples = new Sample[MAX_SAMPLES];
  private int count;
  private long spacing = SPACING_NANOS;

  /** The latest sample that was fully processed. The oldest remaining sample starts after it. */
  private Sample before;

  /**
   * @param after the sequence number up to which all entries are already processed
   */
  public Backlog(long after) {
    before = new Sample(after, 0, 0);
  }

  /**
   * Records that the log has grown.
   *
   * @param sequence the last entry of the log
   * @param bytes the total size of all entries that were added since this object was created
   * @param done the sequence number up to which all entries are processed
   */
  public synchronized void reached(long sequence, long bytes, long done, long nowNanos) {
    dropProcessed(done);
    Sample last = count == 0 ? before : samples[count - 1];
    if (sequence <= last.sequence()) {
      return;
    }
    if (count > 0 && nowNanos - last.nanos() < spacing) {
      samples[count - 1] = new Sample(sequence, bytes, last.nanos());
      return;
    }
    if (count == MAX_SAMPLES) {
      mergePairs();
    }
    samples[count++] = new Sample(sequence, bytes, nowNanos);
  }

  /** Returns the lag, given the sequence number up to which all entries are processed. */
  public synchronized Lag behind(long done, long nowNanos) {
    dropProcessed(done);
    if (count == 0 || done >= samples[count - 1].sequence()) {
      return Lag.NONE;
    }
    Sample last = samples[count - 1];
    Sample oldest = samples[0];
    long from = Math.max(done, before.sequence());
    double fraction = (double) (from - before.sequence()) / (oldest.sequence() - before.sequence());
    long doneBytes = before.bytes() + (long) (fraction * (oldest.bytes() - before.bytes()));
    double seconds = Math.max(0, nowNanos - oldest.nanos()) / 1e9;
    return new Lag(last.sequence() - from, last.bytes() - doneBytes, seconds);
  }

  private void dropProcessed(long done) {
    int passed = 0;
    while (passed < count && samples[passed].sequence() <= done) {
      before = samples[passed++];
    }
    if (passed > 0) {
      count -= passed;
      System.arraycopy(samples, passed, samples, 0, count);
    }
    if (count == 0) {
      spacing = SPACING_NANOS;
    }
  }

  /**
   * Merges the samples in pairs. A merged sample keeps the earlier time, so that the lag is never
   * underestimated.
   */
  private void mergePairs() {
    for (int i = 0; i < MAX_SAMPLES / 2; i++) {
      Sample later = samples[2 * i + 1];
      samples[i] = new Sample(later.sequence(), later.bytes(), samples[2 * i].nanos());
    }
    count = MAX_SAMPLES / 2;
    spacing *= 2;
  }
}
