package io.picsou.connect.source;

import io.picsou.common.metrics.MetricGroup;
import io.picsou.connect.source.records.OffsetChecksum;
import io.picsou.core.entry.Frame;
import io.picsou.core.vouch.LogFingerprint;
import io.picsou.core.vouch.LogTail;
import io.picsou.core.vouch.SenderOrigins;
import io.picsou.transport.endpoint.LinkConfig;
import io.picsou.transport.endpoint.ReceiverEndpoint;
import java.time.Duration;
import java.util.List;

/**
 * The methods of {@link ReceiverEndpoint} that a source task uses, so that tests can replace it.
 */
interface Receiver extends AutoCloseable {
  /** Opens a receiver. */
  @FunctionalInterface
  interface Opener {
    Receiver open(LinkConfig config, OffsetChecksum delivered, LogFingerprint copy, LogTail tail);
  }

  Frame poll(Duration timeout) throws InterruptedException;

  void durable(long sequence);

  boolean hasMetSender();

  /** Returns why entries of the senders are not delivered yet, or null. */
  String waitReason();

  boolean isProgressing();

  String unconfirmedEnd();

  /** Returns the fingerprint of the log that all entries polled so far belong to. */
  default LogFingerprint fingerprint() {
    return LogFingerprint.UNKNOWN;
  }

  /** See {@link ReceiverEndpoint#senderOrigins}. */
  default SenderOrigins senderOrigins() {
    return SenderOrigins.NONE;
  }

  /** See {@link ReceiverEndpoint#withdrawCopy}. */
  default void withdrawCopy() {}

  /** Returns where the senders' log differs from the copy, or null. */
  default String copyDifference() {
    return null;
  }

  Throwable failure();

  String status();

  /** Returns metrics for the worker to publish. The endpoint publishes them over JMX by itself. */
  default List<MetricGroup> metrics() {
    return List.of();
  }

  @Override
  void close();

  /** Opens a real endpoint. */
  static Receiver open(
      LinkConfig config, OffsetChecksum delivered, LogFingerprint copy, LogTail tail) {
    ReceiverEndpoint endpoint =
        ReceiverEndpoint.open(
            config.link(),
            config.replica(),
            config.options(),
            copy,
            tail,
            delivered.checksum(),
            delivered.senders());
    return new Receiver() {
      @Override
      public Frame poll(Duration timeout) throws InterruptedException {
        return endpoint.poll(timeout);
      }

      @Override
      public void durable(long sequence) {
        endpoint.durable(sequence);
      }

      @Override
      public boolean hasMetSender() {
        return endpoint.hasMetSender();
      }

      @Override
      public String waitReason() {
        return endpoint.waitReason();
      }

      @Override
      public String unconfirmedEnd() {
        return endpoint.unconfirmedEnd();
      }

      @Override
      public boolean isProgressing() {
        return endpoint.isProgressing();
      }

      @Override
      public LogFingerprint fingerprint() {
        return endpoint.fingerprint();
      }

      @Override
      public SenderOrigins senderOrigins() {
        return endpoint.senderOrigins();
      }

      @Override
      public void withdrawCopy() {
        endpoint.withdrawCopy();
      }

      @Override
      public String copyDifference() {
        return endpoint.copyDifference();
      }

      @Override
      public Throwable failure() {
        return endpoint.failure();
      }

      @Override
      public List<MetricGroup> metrics() {
        return endpoint.metrics();
      }

      @Override
      public String status() {
        return endpoint.status();
      }

      @Override
      public void close() {
        endpoint.close();
      }
    };
  }
}
