package io.picsou.runner;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * The records that one source has sent and that the sinks have not confirmed yet, in order.
 * Thread-safe.
 */
final class InFlightRecords {
  /**
   * Confirmed records of one batch.
   *
   * @param first the topic offset after the previous record
   */
  record Released(Topic topic, long first, List<SourceRecord> records) {
    /** Returns the topic offset after the last record. */
    long end() {
      int last = records.size() - 1;
      return topic.offsetOf(records.get(last), first + last) + 1;
    }
  }

  private final ArrayDeque<Batch> batches = new ArrayDeque<>();
  private int releasedOfHead;
  private boolean frozen;

  synchronized void add(Batch batch) {
    if (!frozen) {
      batches.add(batch);
    }
  }

  /**
   * Ignores all later batches, because a sink has failed. Records are released in order, and those
   * that the failed sink has not confirmed never will be.
   */
  synchronized void freeze() {
    frozen = true;
  }

  synchronized boolean isEmpty() {
    return batches.isEmpty();
  }

  /** Removes and returns all confirmed records up to the first unconfirmed one. */
  synchronized List<Released> release() {
    List<Released> released = new ArrayList<>();
    while (!batches.isEmpty()) {
      Batch head = batches.getFirst();
      int confirmed = head.countBefore(head.topic().confirmed());
      if (confirmed > releasedOfHead) {
        List<SourceRecord> records = head.sent().subList(releasedOfHead, confirmed);
        released.add(new Released(head.topic(), head.offsetAfter(releasedOfHead), records));
        releasedOfHead = confirmed;
      }
      if (confirmed < head.sent().size()) {
        break;
      }
      batches.removeFirst();
      releasedOfHead = 0;
    }
    return released;
  }
}
