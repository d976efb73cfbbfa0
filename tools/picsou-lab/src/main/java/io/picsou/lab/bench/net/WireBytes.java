package io.picsou.lab.bench.net;

/**
 * The bytes of the Ethernet frames that crossed between the regions. They include all headers, TCP
 * acknowledgments and retransmissions.
 *
 * @param forward from the first region to the second
 * @param back from the second region to the first
 */
public record WireBytes(double forward, double back) {
  /** Returns the bytes per entry since an earlier reading. */
  public WireBytes perEntrySince(WireBytes earlier, long entries) {
    long divisor = Math.max(1, entries);
    return new WireBytes((forward - earlier.forward) / divisor, (back - earlier.back) / divisor);
  }
}
