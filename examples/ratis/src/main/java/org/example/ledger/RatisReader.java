package org.example.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.entry.Header;
import io.picsou.rsm.CommittedLogReader;
import io.picsou.rsm.LogPosition;
import io.picsou.rsm.LogReaderFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Reads the committed log of the member {@code reader.member} of {@code reader.group}. */
public final class RatisReader implements LogReaderFactory {
  private static final long POLL_MILLIS = 200;

  @Override
  public CommittedLogReader open(Map<String, String> settings, LogPosition after) {
    GroupClient group = new GroupClient(settings.get("group"), 3);
    return new CommittedLogReader() {
      private long last = after.sequence();

      @Override
      public Frame read(int maxBytes, Duration timeout) throws InterruptedException {
        String lines = group.read(settings.get("member"), LedgerStateMachine.LOG + last);
        if (lines.equals(LedgerStateMachine.PURGED)) {
          group.write(LedgerStateMachine.MARKER);
        } else if (!lines.isEmpty()) {
          List<Entry> entries = new ArrayList<>();
          LedgerStateMachine.parse(lines)
              .forEach((sequence, command) -> entries.add(entry(sequence, command)));
          Frame frame = Frame.of(entries);
          last = frame.last();
          return frame;
        }
        Thread.sleep(Math.min(POLL_MILLIS, timeout.toMillis()));
        return null;
      }

      @Override
      public void close() {
        group.close();
      }
    };
  }

  private static Entry entry(long sequence, String command) {
    List<Header> headers =
        Ledger.isSnapshot(command) ? List.of(new Header(Entry.START, new byte[0])) : List.of();
    return new Entry(sequence, null, command.getBytes(UTF_8), headers);
  }
}
