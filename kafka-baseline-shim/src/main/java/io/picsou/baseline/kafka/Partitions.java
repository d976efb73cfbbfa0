package io.picsou.baseline.kafka;

/**
 * Assigns entries to partitions: sender (k-1) mod n writes entry k to partition (k-1) mod n.
 * Sequence numbers start at 1, so entry 1 is in partition 0. Each partition holds its share in
 * order, so the offset of any entry can be computed.
 *
 * @param count n, the number of senders and of partitions; at least 1
 */
record Partitions(int count) {
  Partitions {
    if (count < 1) {
      throw new IllegalArgumentException(count + " partitions, must be at least 1");
    }
  }

  /** The partition of an entry. */
  int of(long sequence) {
    return (int) ((sequence - 1) % count);
  }

  /**
   * Returns how many of a partition's entries are at or below the sequence number. That is also the
   * offset of its next entry.
   */
  long entriesThrough(int partition, long sequence) {
    return sequence <= partition ? 0 : (sequence - partition - 1) / count + 1;
  }

  /**
   * Returns a partition's last entry at or below the sequence number, or at most 0 if it has none.
   */
  long lastThrough(int partition, long sequence) {
    return partition + 1 + (entriesThrough(partition, sequence) - 1) * count;
  }
}
