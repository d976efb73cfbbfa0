package io.picsou.connect.sink.internal.topic;

import io.picsou.connect.config.RecordSettings;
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
 * Skips the records in a topic that are not entries of this log: those of earlier links, and those
 * of other producers if {@code errors.tolerance=all} allows it. No entry is lost by that: {@link
 * TopicLog} still detects a missing one.
 */
public final class RecordFilter {
  private static final Logger LOG = LoggerFactory.getLogger(RecordFilter.class);

  private final boolean skips;
  private final ErrantRecordReporter reporter;

  /** The header value of this link's records; null if the topic is not reused. */
  private final String link;

  private long linkStart;

  /** The offset of the last stray that was reported; the worker may give records again. */
  private long reported = -1;

  /** Made when a task starts, with its settings. */
  public RecordFilter(SinkTaskContext context, Map<String, String> settings) {
    this.skips = RecordSettings.toleratesErrors(settings);
    this.link = RecordSettings.linkHeader(settings.getOrDefault(RecordSettings.LINK_ID, ""));
    this.reporter = skips ? context.errantRecordReporter() : null;
  }

  /** The records that are to be taken: all, unless strays are skipped. */
  public Collection<SinkRecord> without(Collection<SinkRecord> given) {
    Collection<SinkRecord> records = link == null ? given : ofThisLink(given);
    if (!skips || records.stream().noneMatch(RecordFilter::isStray)) {
      return records;
    }
    records.stream().filter(RecordFilter::isStray).forEach(this::report);
    return records.stream().filter(each -> !isStray(each)).toList();
  }

  /**
   * No record of this link is before this offset, because links use a topic one after the other. A
   * search for an entry need not go further back.
   */
  public long linkStart() {
    return linkStart;
  }

  private Collection<SinkRecord> ofThisLink(Collection<SinkRecord> records) {
    List<SinkRecord> own = new ArrayList<>(records.size());
    for (SinkRecord record : records) {
      Header header = record.headers().lastWithName(RecordSettings.LINK_HEADER);
      if (isStray(record) || (header != null && link.equals(header.value()))) {
        own.add(record);
      } else {
        if (linkStart == 0) {
          LOG.info("{} is of another link. Skipping such records", RecordDecoder.place(record));
        }
        linkStart = Math.max(linkStart, record.kafkaOffset() + 1);
      }
    }
    return own;
  }

  private static boolean isStray(SinkRecord record) {
    Headers headers = record.headers();
    return headers.lastWithName(EntryHeaders.SEQUENCE) == null
        && headers.lastWithName(EntryHeaders.FRAME) == null;
  }

  /** Connect logs it, or writes it to a dead letter queue, if it is told to. */
  private void report(SinkRecord stray) {
    if (stray.kafkaOffset() <= reported) {
      return;
    }
    String what = RecordDecoder.place(stray) + " is no entry of the log, and is skipped";
    if (reporter != null) {
      reporter.report(stray, new DataException(what));
    }
    if (reported < 0) {
      LOG.warn("{}. More of the same are not logged here", what);
    }
    reported = stray.kafkaOffset();
  }
}
