package io.picsou.connect.sink;

import io.picsou.common.metrics.MetricGroup;
import io.picsou.core.entry.Frame;
import io.picsou.core.picsou.PicsouSender;
import io.picsou.core.protocol.AckQuorum;
import io.picsou.core.protocol.SenderProtocol;
import io.picsou.core.vouch.LogFingerprint;
import io.picsou.core.vouch.RunningChecksum;
import io.picsou.transport.EndpointOptions;
import io.picsou.transport.endpoint.LinkConfig;
import io.picsou.transport.endpoint.SenderEndpoint;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** The methods of {@link SenderEndpoint} that a sink task uses, so that tests can replace it. */
interface Sender extends AutoCloseable {
  /** Opens a sender. */
  @FunctionalInterface
  interface Opener {
    Sender open(
        LinkConfig config,
        AckQuorum quorum,
        long after,
        LogFingerprint log,
        RunningChecksum checksum);
  }

  boolean offer(Frame frame, Duration timeout) throws InterruptedException;

  /** Announces the fingerprint of the entries that are offered next. */
  void identifyLog(LogFingerprint fingerprint);

  /** See {@link SenderEndpoint#addChecksum}. */
  default void addChecksum(RunningChecksum checksum) {}

  void declareEnd(boolean hasEnded);

  String unconfirmedEnd();

  long taken();

  long quacked();

  boolean isProgressing();

  long historyWanted();

  /** Waits until a receiver needs old entries; returns 0 if none does in time. */
  long awaitHistoryWanted(Duration timeout) throws InterruptedException;

  void history(Frame frame) throws InterruptedException;

  void historyGone(long sequence, long... starts) throws InterruptedException;

  /** See {@link SenderEndpoint#isWantedForTail}. */
  default boolean isWantedForTail(long sequence) {
    return false;
  }

  /** See {@link SenderEndpoint#forgoReadingAgain}. */
  default void forgoReadingAgain() throws InterruptedException {}

  /** Returns the reason if the receivers refuse the log, or else null. */
  default String logRefusal() {
    return null;
  }

  Throwable failure();

  String status();

  /** Returns null if enough receivers are connected. */
  String connectivityProblem();

  /** Returns metrics for the worker to publish. The endpoint publishes them over JMX by itself. */
  default List<MetricGroup> metrics() {
    return List.of();
  }

  @Override
  void close();

  /** Opens a real endpoint. */
  static Sender open(
      LinkConfig config,
      AckQuorum quorum,
      long after,
      LogFingerprint log,
      RunningChecksum checksum) {
    EndpointOptions options = config.options();
    SenderProtocol core =
        quorum == AckQuorum.STANDARD
            ? options.strategy().sender(config.link(), config.replica(), options.link(), after)
            : new PicsouSender(config.link(), config.replica(), options.link(), after, quorum);
    SenderEndpoint endpoint =
        SenderEndpoint.open(config.link(), config.replica(), options, core, log, checksum);
    Semaphore progress = new Semaphore(0);
    endpoint.onProgress(() -> {
      progress.drainPermits(); // keep at most one permit
      progress.release();
    });
    return new Sender() {
      @Override
      public boolean offer(Frame frame, Duration timeout) throws InterruptedException {
        return endpoint.offer(frame, timeout);
      }

      @Override
      public void identifyLog(LogFingerprint fingerprint) {
        endpoint.identifyLog(fingerprint);
      }

      @Override
      public void addChecksum(RunningChecksum checksum) {
        endpoint.addChecksum(checksum);
      }

      @Override
      public void forgoReadingAgain() throws InterruptedException {
        endpoint.forgoReadingAgain();
      }

      @Override
      public boolean isWantedForTail(long sequence) {
        return endpoint.isWantedForTail(sequence);
      }

      @Override
      public void declareEnd(boolean hasEnded) {
        endpoint.declareEnd(hasEnded);
      }

      @Override
      public String unconfirmedEnd() {
        return endpoint.unconfirmedEnd();
      }

      @Override
      public long taken() {
        return endpoint.taken();
      }

      @Override
      public long quacked() {
        return endpoint.quacked();
      }

      @Override
      public boolean isProgressing() {
        return endpoint.isProgressing();
      }

      @Override
      public long historyWanted() {
        return endpoint.historyWanted();
      }

      @Override
      public long awaitHistoryWanted(Duration timeout) throws InterruptedException {
        long end = System.nanoTime() + timeout.toNanos();
        progress.drainPermits();
        while (endpoint.historyWanted() == 0
            && progress.tryAcquire(end - System.nanoTime(), TimeUnit.NANOSECONDS)) {
          // The endpoint also signals progress other than history requests.
        }
        return endpoint.historyWanted();
      }

      @Override
      public void history(Frame frame) throws InterruptedException {
        endpoint.history(frame);
      }

      @Override
      public void historyGone(long sequence, long... starts) throws InterruptedException {
        endpoint.historyGone(sequence, starts);
      }

      @Override
      public String logRefusal() {
        return endpoint.logRefusal();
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
      public String connectivityProblem() {
        return endpoint.connectivityProblem();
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
