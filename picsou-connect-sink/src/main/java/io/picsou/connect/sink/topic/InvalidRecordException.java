package io.picsou.connect.sink.topic;

import org.apache.kafka.connect.errors.ConnectException;

/** A record is not a valid part of the log. That says nothing about the other partitions. */
public final class InvalidRecordException extends ConnectException {
  private static final long serialVersionUID = 1L;

  public InvalidRecordException(String message) {
    super(message);
  }
}
