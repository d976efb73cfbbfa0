package io.picsou.it.isolation;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.CommittedLogReader;
import io.picsou.rsm.LogPosition;
import io.picsou.rsm.LogReaderFactory;
import io.picsou.rsm.RsmException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A user's log, whose only entry is the answer to a {@link PlainGrpcCall}. */
public final class PlainGrpcLog implements LogReaderFactory {
  @Override
  public CommittedLogReader open(Map<String, String> settings, LogPosition after) {
    return new CommittedLogReader() {
      private boolean isRead = after.sequence() > 0;

      @Override
      public Frame read(int maxBytes, Duration timeout) throws InterruptedException {
        if (isRead) {
          Thread.sleep(10);
          return null;
        }
        try {
          byte[] answer = new PlainGrpcCall().call().getBytes(StandardCharsets.UTF_8);
          isRead = true;
          return Frame.of(List.of(Entry.of(1, answer)));
        } catch (IOException e) {
          throw new RsmException("the server does not start", false, e);
        }
      }

      @Override
      public void close() {}
    };
  }
}
