package io.picsou.connect.source;

import io.picsou.core.entry.Frame;
import io.picsou.core.vouch.LogFingerprint;
import java.time.Duration;
import java.util.ArrayDeque;

/** Delivers what a test has put in. */
final class FakeReceiver implements Receiver {
  final ArrayDeque<Frame> arriving = new ArrayDeque<>();
  long durable;
  boolean closed;
  boolean hasMetSender;
  String waitReason;
  Throwable failure;
  LogFingerprint fingerprint = LogFingerprint.UNKNOWN;

  @Override
  public Frame poll(Duration timeout) {
    if (closed || failure != null) {
      throw new IllegalStateException("receiver 0 is closed");
    }
    return arriving.poll();
  }

  @Override
  public void durable(long sequence) {
    durable = sequence;
  }

  @Override
  public boolean hasMetSender() {
    return hasMetSender;
  }

  @Override
  public String waitReason() {
    return waitReason;
  }

  @Override
  public LogFingerprint fingerprint() {
    return fingerprint;
  }

  @Override
  public Throwable failure() {
    return failure;
  }

  @Override
  public String status() {
    return "no peers";
  }

  @Override
  public String unconfirmedEnd() {
    return null;
  }

  @Override
  public boolean isProgressing() {
    return false;
  }

  @Override
  public void close() {
    closed = true;
  }
}
