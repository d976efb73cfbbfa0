package io.picsou.connect.sink.internal.topic;

import org.apache.kafka.connect.errors.ConnectException;

/**
 * Entries are missing before a record, but a {@link Lookback} may find them. The task must discard
 * the rest of its batch, and seek to {@link TopicLog#nextOffset}.
 */
public final class UncertainGapException extends ConnectException {
  private static final long serialVersionUID = 1;

  UncertainGapException(String message) {
    super(message);
  }
}
