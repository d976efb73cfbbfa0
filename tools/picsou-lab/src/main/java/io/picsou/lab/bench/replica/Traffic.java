package io.picsou.lab.bench.replica;

import java.util.HashMap;
import java.util.Map;

/**
 * The traffic counters of one role since the start. Bytes are counted where they arrive.
 *
 * @param cross the bytes from the sending cluster
 * @param local the bytes from peers in the same cluster
 * @param acks the bytes that a sender has received
 * @param copies the entries that have arrived in the other cluster, by their sender's ID
 * @param resent the entries that a sender has sent again, or in place of another sender
 * @param dropped the messages with entries that were dropped because the peer was too slow or
 *     offline
 */
public record Traffic(
    long cross, long local, long acks, Map<Integer, Long> copies, long resent, long dropped) {
  public static final Traffic NONE = new Traffic(0, 0, 0, Map.of(), 0, 0);

  public Traffic plus(Traffic other) {
    Map<Integer, Long> allCopies = new HashMap<>(copies);
    other.copies.forEach((sender, count) -> allCopies.merge(sender, count, Long::sum));
    return new Traffic(
        cross + other.cross,
        local + other.local,
        acks + other.acks,
        allCopies,
        resent + other.resent,
        dropped + other.dropped);
  }
}
