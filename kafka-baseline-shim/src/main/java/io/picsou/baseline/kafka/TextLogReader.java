package io.picsou.baseline.kafka;

import io.picsou.core.entry.Frame;
import io.picsou.log.FileOffset;
import io.picsou.log.ResumableFileReader;
import io.picsou.rsm.CommittedLogReader;
import io.picsou.rsm.file.FileConfig;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a text log with the reader of the file connector. A rotated log resumes at its stored
 * offset, and so may omit lines that belong to other senders.
 */
final class TextLogReader implements CommittedLogReader {
  private static final Logger LOG = LoggerFactory.getLogger(TextLogReader.class);

  private final ResumableFileReader file;
  private final RotationOffsets offsets;
  private final long after;
  private boolean hasWarned;
  private volatile boolean atEnd;

  /** Opens the log after a line. The offsets are null unless the log is rotated. */
  TextLogReader(FileConfig config, long after, RotationOffsets offsets) {
    this.file = offsets == null ? config.openReader(FileOffset.after(after)) : offsets.open(config);
    this.offsets = offsets;
    this.after = after;
  }

  @Override
  public Frame read(int maxBytes, Duration timeout) throws InterruptedException {
    Frame frame;
    do {
      frame = file.read(maxBytes, timeout);
      if (frame != null && offsets != null) {
        if (frame.first() == 1) {
          offsets.checkFirstLine(frame.slice(1, 1).entries().get(0).payload());
        }
        offsets.add(file.offsetAfter(frame.last()), file.offsetFields());
      }
    } while (frame != null && frame.last() <= after);
    String outage = outage();
    if (outage != null && !hasWarned) {
      LOG.warn("Waiting for {}: {}", FileConfig.PATH, outage);
    }
    hasWarned = outage != null;
    atEnd = frame == null && outage == null && !file.awaitsFinalBytes();
    return frame == null || frame.first() > after ? frame : frame.slice(after + 1, frame.last());
  }

  /** Returns whether the last read has reached the end of the newest file. */
  boolean isAtEnd() {
    return atEnd;
  }

  /** Returns null unless the log is rotated. */
  RotationOffsets offsets() {
    return offsets;
  }

  @Override
  public String outage() {
    return file.outage();
  }

  @Override
  public void close() {
    file.close();
  }
}
