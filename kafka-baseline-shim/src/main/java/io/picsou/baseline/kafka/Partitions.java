package io.picsou.baseline.kafka;

/**
 * Assigns entries to partitions. The log is cut into stripes of consecutive entries, which go to
 * the partitions in turn. Sequence numbers start at 1, and entry 1 is in partition 0. Each
 * partition holds its share in order, so the offset of any entry can be computed.
 *
 * @param count the number of partitions; at least 1
 * @param stripe the number of entries in a stripe; at least 1
 */
record Partitions(int count, int stripe) {
  Partitions {
    if (count < 1 || stripe < 1) {
      throw new IllegalArgumentException(
          "%s partitions and stripes of %s entries, must be at least 1".formatted(count, stripe));
    }
  }

  /** The partition of an entry. */
  int of(long sequence) {
    return (int) ((sequence - 1) / stripe % count);
  }

  /**
   * Returns how many of a partition's entries are at or below the sequence number. That is also the
   * offset of its next entry.
   */
  long entriesThrough(int partition, long sequence) {
    long cycle = (long) count * stripe;
    long inLastCycle = sequence % cycle - (long) partition * stripe;
    return sequence / cycle * stripe + Math.max(0, Math.min(stripe, inLastCycle));
  }

  /** Returns a partition's first entry above the sequence number. */
  long firstAfter(int partition, long sequence) {
    long offset = entriesThrough(partition, sequence);
    return (offset / stripe * count + partition) * stripe + offset % stripe + 1;
  }
}
