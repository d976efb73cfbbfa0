package io.picsou.runner;

import io.picsou.common.connect.SourceHealth;
import io.picsou.runner.ReplayIndex.Position;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;

/**
 * Finds the offsets of rotated files that the {@link RotationIndex} lacks. Names with dates do not
 * show a missing file, so those files are complete only if their lines lead from one recorded
 * offset to the next one.
 */
final class RotationScan {
  /** Each takes a second. A source waits up to 30 s for a file before it reports it as missing. */
  private static final int MAX_EMPTY_POLLS = 60;

  private RotationScan() {}

  /**
   * Reads from one recorded position to another, and returns the last position in each file before
   * that of the second.
   *
   * @throws RetriableException if the files cannot be read at the moment
   * @throws ConnectException if they do not lead to the second position
   */
  static List<Position> fileEnds(Topic topic, Replay.Source source, Position from, Position to)
      throws InterruptedException {
    List<Position> ends = new ArrayList<>();
    Position last = from;
    SourceTask task = source.startAt(from);
    try {
      while (last.next() < to.next()) {
        for (SourceRecord record : poll(topic, task)) {
          if (last.next() < to.next()) {
            Position next = Position.after(record, topic.offsetOf(record, last.next()) + 1);
            if (!RotationIndex.isInSameFile(last, next)) {
              ends.add(last);
            }
            last = next;
          }
        }
        topic.onScanned(last.next());
      }
    } finally {
      task.stop();
    }
    topic.onScanFinished();
    if (!RotationIndex.isAtSameBytes(last, to)) {
      throw incomplete();
    }
    return ends;
  }

  private static List<SourceRecord> poll(Topic topic, SourceTask task) throws InterruptedException {
    String outage = "the pipeline is stopping";
    for (int polls = 0; polls < MAX_EMPTY_POLLS && !topic.isClosed(); polls++) {
      List<SourceRecord> records = task.poll();
      if (records != null && !records.isEmpty()) {
        return records;
      }
      outage = ((SourceHealth) task).outage();
      if (outage == null) {
        throw incomplete();
      }
    }
    throw new RetriableException(outage);
  }

  private static ConnectException incomplete() {
    return new ConnectException("a rotated file after it is missing, or its lines have changed");
  }
}
