package io.picsou.lab.bench.replica;

import io.picsou.baseline.kafka.ProducerCounters;
import io.picsou.baseline.kafka.ProducerSettings;
import io.picsou.baseline.kafka.ProducerShim;
import java.util.Map;

/** A sender of the Kafka baseline, which publishes its share of the log with a producer shim. */
final class KafkaSender implements BenchReplica {
  private final int replica;
  private final ProducerShim shim;
  private final PacedSource source;

  private KafkaSender(int replica, ProducerShim shim, PacedSource source) {
    this.replica = replica;
    this.shim = shim;
    this.source = source;
  }

  /** Starts the shim at once. Its source returns no entries before {@link #start}. */
  static BenchReplica open(RolePlan plan) {
    PacedSource source = new PacedSource(plan);
    try {
      ProducerSettings settings = ProducerSettings.of(plan.settings());
      return new KafkaSender(
          plan.replica(), ProducerShim.start(settings, after -> fresh(source, after)), source);
    } catch (InterruptedException e) {
      source.close();
      throw KafkaReceiver.interrupted(e);
    } catch (RuntimeException e) {
      source.close();
      throw e;
    }
  }

  private static PacedSource fresh(PacedSource source, long after) {
    if (after > 0) {
      throw new IllegalStateException("the topic is not new: it has entry " + after);
    }
    return source;
  }

  @Override
  public void start(long originNanos) {
    source.start(originNanos);
  }

  @Override
  public void pause() {
    source.pause();
  }

  @Override
  public void finish(long last) {
    source.finish(last);
  }

  @Override
  public ReplicaSample sample() {
    KafkaReceiver.requireHealthy(shim.failure());
    ProducerCounters counters = shim.counters();
    Traffic traffic =
        new Traffic(
            shim.bytesSent(),
            0,
            shim.bytesReceived(),
            Map.of(replica, counters.ackedEntries()),
            0,
            0);
    return new ReplicaSample(0, 0, source.read(), traffic);
  }

  @Override
  public void close() {
    shim.close();
  }
}
