package io.picsou.connect.sink.topic;

import io.picsou.common.connect.RecordSettings;
import io.picsou.core.entry.EntryHeaders;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.header.Headers;
import org.apache.kafka.connect.sink.ErrantRecordReporter;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTaskContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drops records that are not entries of this log: those of earlier links, and, with {@code
 * errors.tolerance=all}, stray records from other producers. This cannot hide the loss of an entry,
 * because {@link PartitionCursor} still detects the gap.
 */
public final class RecordFilter {
  private static final Logger LOG = LoggerFactory.getLogger(RecordFilter.class);

  private final boolean skipStrays;
  private final ErrantRecordReporter reporter;

  /** The header value of this link's records; null if the topic is not reused. */
  private final String link;

  /** The longest range of offsets that is known to have no record of this link, without its end. */
  private long skippedFrom;

  private long skippedUntil;

  /** The offset from which the consumer has read no record of this link. */
  private long runStart = Long.MAX_VALUE;

  /** Prevents reporting a stray record twice when the worker redelivers it. */
  private long lastReportedOffset = -1;

  public RecordFilter(SinkTaskContext context, Map<String, String> settings) {
    this.skipStrays = RecordSettings.toleratesErrors(settings);
    this.link = RecordSettings.linkHeader(settings.getOrDefault(RecordSettings.LINK_ID, ""));
    this.reporter = skipStrays ? context.errantRecordReporter() : null;
  }

  /** Returns the records of the batch that the task should process. */
  public Collection<SinkRecord> apply(Collection<SinkRecord> batch) {
    Collection<SinkRecord> records = link == null ? batch : ofThisLink(batch);
    if (!skipStrays || records.stream().noneMatch(RecordFilter::isStray)) {
      return records;
    }
    records.stream().filter(RecordFilter::isStray).forEach(this::report);
    return records.stream().filter(each -> !isStray(each)).toList();
  }

  /**
   * Records a seek, and returns its offset, moved past records that are known to be of other links.
   * Not all records before such a one can be skipped: a frozen task of an earlier link may have
   * written it late.
   */
  public long onSeek(long offset) {
    boolean skips = offset >= skippedFrom && offset <= skippedUntil;
    runStart = skips ? skippedFrom : offset;
    return skips ? skippedUntil : offset;
  }

  private Collection<SinkRecord> ofThisLink(Collection<SinkRecord> records) {
    List<SinkRecord> own = new ArrayList<>(records.size());
    for (SinkRecord record : records) {
      Header header = record.headers().lastWithName(RecordSettings.LINK_HEADER);
      if (isStray(record) || (header != null && link.equals(header.value()))) {
        own.add(record);
        runStart = Long.MAX_VALUE;
      } else {
        if (skippedUntil == 0) {
          LOG.info("{} is of another link. Skipping such records", RecordDecoder.describe(record));
        }
        skip(record.kafkaOffset());
      }
    }
    return own;
  }

  private void skip(long offset) {
    runStart = Math.min(runStart, offset);
    if (runStart <= skippedUntil && offset >= skippedFrom) {
      skippedFrom = Math.min(skippedFrom, runStart);
      skippedUntil = Math.max(skippedUntil, offset + 1);
    } else if (offset + 1 - runStart > skippedUntil - skippedFrom) {
      skippedFrom = runStart;
      skippedUntil = offset + 1;
    }
  }

  /** Returns whether no Picsou source has written a record. */
  public static boolean isStray(SinkRecord record) {
    Headers headers = record.headers();
    return headers.lastWithName(EntryHeaders.SEQUENCE) == null
        && headers.lastWithName(EntryHeaders.FRAME) == null;
  }

  /** Connect logs the record or writes it to a dead letter queue, if it is configured to. */
  // Connect waits for reports before it commits offsets.
  @SuppressWarnings("FutureReturnValueIgnored")
  private void report(SinkRecord stray) {
    if (stray.kafkaOffset() <= lastReportedOffset) {
      return;
    }
    String what = RecordDecoder.describe(stray) + " is no entry of the log, and is skipped";
    if (reporter != null) {
      reporter.report(stray, new DataException(what));
    }
    if (lastReportedOffset < 0) {
      LOG.warn(
          "{}. More of the same are not logged here. Picsou cannot replicate ordinary topics",
          what);
    }
    lastReportedOffset = stray.kafkaOffset();
  }
}
