package io.picsou.sim.net;

/** One replica's NIC and CPU. */
final class Port {
  private long outFreeNanos;
  private long inFreeNanos;
  private long cpuFreeNanos;
  private int slowness = 1;
  private long bytesOut;
  private long bytesIn;

  /** Reserves the NIC for outgoing bytes, and returns when they have left. */
  long out(int bytes, long transferNanos, boolean ahead, long nowNanos) {
    bytesOut += bytes;
    long start = ahead ? nowNanos : Math.max(nowNanos, outFreeNanos);
    outFreeNanos = Math.max(nowNanos, outFreeNanos) + transferNanos;
    return start + transferNanos;
  }

  /**
   * Reserves the NIC and the CPU for bytes that arrive now, and returns when they are processed.
   */
  long in(int bytes, long transferNanos, long workNanos, long nowNanos) {
    bytesIn += bytes;
    inFreeNanos = Math.max(nowNanos, inFreeNanos) + transferNanos;
    cpuFreeNanos = Math.max(inFreeNanos, cpuFreeNanos) + slowness * workNanos;
    return cpuFreeNanos;
  }

  void slowness(int factor) {
    slowness = factor;
  }

  long bytesOut() {
    return bytesOut;
  }

  long bytesIn() {
    return bytesIn;
  }
}
