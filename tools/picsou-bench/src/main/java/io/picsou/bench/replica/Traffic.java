package io.picsou.bench.replica;

/**
 * The traffic counters of one role since the start. Bytes are counted where they arrive.
 *
 * @param cross the bytes from the sending cluster
 * @param local the bytes from peers in the same cluster
 * @param acks the bytes that a sender has received
 * @param copies the entries that a sender has sent to the other cluster
 * @param resent the part of {@code copies} that were resends
 * @param dropped the messages with entries that were dropped because the peer was too slow or
 *     offline
 */
public record Traffic(long cross, long local, long acks, long copies, long resent, long dropped) {
  public static final Traffic NONE = new Traffic(0, 0, 0, 0, 0, 0);

  public Traffic plus(Traffic other) {
    return new Traffic(
        cross + other.cross,
        local + other.local,
        acks + other.acks,
        copies + other.copies,
        resent + other.resent,
        dropped + other.dropped);
  }

  public Traffic minus(Traffic other) {
    return new Traffic(
        cross - other.cross,
        local - other.local,
        acks - other.acks,
        copies - other.copies,
        resent - other.resent,
        dropped - other.dropped);
  }
}
