package io.picsou.lab.bench.replica;

import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.ReceiverProtocol;
import io.picsou.core.protocol.Side;
import io.picsou.transport.EndpointOptions;
import io.picsou.transport.NetworkCounters;
import io.picsou.transport.endpoint.LinkConfig;
import io.picsou.transport.endpoint.ReceiverEndpoint;
import java.time.Duration;
import java.util.function.UnaryOperator;

/** A receiver of any strategy, which passes the entries that its endpoint delivers to its sink. */
final class LinkReceiver implements BenchReplica {
  private static final Duration POLL_TIMEOUT = Duration.ofMillis(50);

  private final ReceiverEndpoint endpoint;
  private final CountingReceiver arrivals;
  private final EntrySink sink;
  private final StepThread drain;

  private LinkReceiver(RolePlan plan, ReceiverEndpoint endpoint, CountingReceiver arrivals) {
    this.arrivals = arrivals;
    this.endpoint = endpoint;
    this.sink = EntrySink.open(plan.sink());
    this.drain = new StepThread("drain of " + plan.name(), this::drain);
  }

  static BenchReplica open(RolePlan plan) {
    if (plan.faultMode() == FaultMode.CRASHED) {
      LinkConfig config = LinkSettings.read(plan.settings(), Side.RECEIVING);
      return new CrashedReplica(
          ReceiverEndpoint.open(
              config.link(), config.replica(), config.options(), new SilentProtocol.Receiver()));
    }
    return open(plan, honest -> honest);
  }

  /**
   * Opens a receiver whose protocol is wrapped by the given function, so that tests can inject
   * faults.
   */
  static BenchReplica open(RolePlan plan, UnaryOperator<ReceiverProtocol> wrapper) {
    LinkConfig config = LinkSettings.read(plan.settings(), Side.RECEIVING);
    EndpointOptions options = config.options();
    int replica = config.replica();
    ReceiverProtocol core = options.strategy().receiver(config.link(), replica, options.link(), 0);
    if (plan.faultMode().isByzantine()) {
      core = new ByzantineReceiver(core, plan.faultMode(), options.link().phi());
    }
    CountingReceiver counting = new CountingReceiver(wrapper.apply(core));
    return new LinkReceiver(
        plan, ReceiverEndpoint.open(config.link(), replica, options, counting), counting);
  }

  @Override
  public void start(long originNanos) {
    drain.start();
  }

  /** Takes all runs that are waiting before it flushes, so that they become durable together. */
  private void drain() throws InterruptedException {
    Frame run = endpoint.poll(POLL_TIMEOUT);
    while (run != null && !sink.add(run)) {
      run = endpoint.poll(Duration.ZERO);
    }
    long durable = sink.flush();
    if (durable > 0) {
      endpoint.durable(durable);
    }
  }

  @Override
  public ReplicaSample sample() {
    drain.check();
    LinkSender.requireHealthy(endpoint.failure());
    NetworkCounters network = endpoint.network();
    long local = network.bytesFromPeers();
    Traffic traffic =
        new Traffic(
            network.bytesReceived() - local,
            local,
            0,
            arrivals.copiesBySender(),
            0,
            network.dropped());
    return sink.sample(traffic);
  }

  @Override
  public ReplicaReport report() {
    return sink.report();
  }

  @Override
  public void close() {
    drain.close();
    endpoint.close();
    sink.close();
  }
}
