package io.picsou.lab.bench.replica;

import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.SenderCounters;
import io.picsou.core.protocol.Side;
import io.picsou.transport.endpoint.LinkConfig;
import io.picsou.transport.endpoint.SenderEndpoint;
import java.time.Duration;
import java.util.Map;

/** A sender of any strategy, which offers the entries of its source to its endpoint. */
final class LinkSender implements BenchReplica {
  private static final Duration POLL_TIMEOUT = Duration.ofMillis(50);

  /** Old entries are committed already, but connecting to etcd to read them may take a while. */
  private static final Duration HISTORY_TIMEOUT = Duration.ofSeconds(5);

  /** The maximum size of one read from the log. */
  private static final int RUN_BYTES = 256 << 10;

  private final SenderEndpoint endpoint;
  private final int receivers;
  private final PacedSource source;
  private final StepThread feeder;

  private LinkSender(RolePlan plan, SenderEndpoint endpoint, int receivers) {
    this.receivers = receivers;
    this.endpoint = endpoint;
    this.source = new PacedSource(plan);
    this.feeder = new StepThread("feeder of " + plan.name(), this::feed);
  }

  static BenchReplica open(RolePlan plan) {
    LinkConfig config = LinkSettings.read(plan.settings(), Side.SENDING);
    if (plan.faultMode() == FaultMode.CRASHED) {
      return new CrashedReplica(
          SenderEndpoint.open(
              config.link(), config.replica(), config.options(), new SilentProtocol.Sender()));
    }
    return new LinkSender(
        plan,
        SenderEndpoint.open(config.link(), config.replica(), config.options(), 0),
        config.link().receiving().size());
  }

  @Override
  public boolean isConnected() {
    requireHealthy(endpoint.failure());
    return endpoint.network().connections() >= receivers;
  }

  @Override
  public void start(long originNanos) {
    source.start(originNanos);
    feeder.start();
  }

  private void feed() throws InterruptedException {
    Frame run = source.read(RUN_BYTES, POLL_TIMEOUT);
    while (run != null && !endpoint.offer(run, POLL_TIMEOUT)) {
      supplyHistory();
    }
    supplyHistory();
  }

  private void supplyHistory() throws InterruptedException {
    for (long wanted = endpoint.historyWanted(); wanted > 0; wanted = endpoint.historyWanted()) {
      Frame run = source.history(wanted, HISTORY_TIMEOUT);
      if (run == null) {
        return;
      }
      endpoint.history(run);
    }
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
    feeder.check();
    requireHealthy(endpoint.failure());
    SenderCounters counters = endpoint.counters();
    Traffic traffic =
        new Traffic(
            0,
            0,
            endpoint.network().bytesReceived(),
            Map.of(),
            counters.entriesResent(),
            endpoint.network().dropped());
    return new ReplicaSample(endpoint.quacked(), 0, source.read(), traffic);
  }

  static void requireHealthy(Throwable failure) {
    if (failure != null) {
      throw new IllegalStateException("an endpoint failed", failure);
    }
  }

  @Override
  public void close() {
    feeder.close();
    endpoint.close();
    source.close();
  }
}
