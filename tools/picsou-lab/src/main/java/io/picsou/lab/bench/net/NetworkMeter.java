package io.picsou.lab.bench.net;

import io.picsou.lab.bench.net.NetworkMeasurement.Shared;
import io.picsou.lab.bench.net.NetworkMeasurement.Spread;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures a network before a benchmark uses it, with a {@link Probe} on the first hosts of each
 * region.
 */
public final class NetworkMeter implements AutoCloseable {
  /**
   * More probes would take long to start, and would be limited by the CPUs that all hosts share.
   */
  private static final int MAX_MEASURED_PER_REGION = 8;

  private static final int WARM_MILLIS = 1_000;
  private static final int MEASURED_MILLIS = 2_000;
  private static final int ROUND_TRIPS = 20;

  private final ShapedNetwork network;
  private final List<List<ProbeProcess>> regions = new ArrayList<>();

  private NetworkMeter(ShapedNetwork network) {
    this.network = network;
  }

  /**
   * Measures the network, which takes about 15 s. It must be otherwise idle.
   *
   * @throws IOException if one host cannot reach another
   */
  public static NetworkMeasurement measure(ShapedNetwork network) throws IOException {
    try (NetworkMeter meter = new NetworkMeter(network)) {
      meter.start();
      return meter.measure();
    }
  }

  private void start() throws IOException {
    for (List<String> hosts : network.shape().regions()) {
      List<ProbeProcess> probes = new ArrayList<>();
      regions.add(probes);
      for (String host : hosts.subList(0, Math.min(hosts.size(), MAX_MEASURED_PER_REGION))) {
        probes.add(ProbeProcess.start(network.host(host)));
      }
    }
    for (List<ProbeProcess> probes : regions) {
      for (ProbeProcess probe : probes) {
        probe.awaitReady();
      }
    }
  }

  /** Measures round trips first, because the bandwidth tests fill the queues. */
  private NetworkMeasurement measure() throws IOException {
    Double localRtt = localRtt();
    if (regions.size() == 1) {
      return new NetworkMeasurement(nics(), null, null, localRtt, null, null, network.delay());
    }
    List<ProbeProcess> near = regions.get(0);
    List<ProbeProcess> far = regions.get(1);
    double acrossRtt = roundTrip(near.get(0), far.get(0));
    Spread pairs = pairs(near, far);
    near.get(0).request("retransmitted");
    double retransmitted = near.get(0).readNumbers().get(0);
    return new NetworkMeasurement(
        nics(),
        pairs,
        shared(near.get(0), far),
        localRtt,
        acrossRtt,
        retransmitted,
        network.delay());
  }

  /**
   * Each host sends to the next one in its region, but not while it receives. TCP's acknowledgments
   * would otherwise wait in its full queue, and slow down the incoming stream.
   */
  private Spread nics() throws IOException {
    if (network.shape().nicMbit() == 0) {
      return null;
    }
    List<List<Stream>> rounds = List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    for (List<ProbeProcess> probes : regions) {
      for (int from = 0; from < probes.size() && probes.size() > 1; from++) {
        int to = (from + 1) % probes.size();
        // In a ring of an odd size, the last host needs a round of its own.
        int round = from % 2 == to % 2 ? 2 : from % 2;
        rounds.get(round).add(new Stream(probes.get(from), List.of(probes.get(to))));
      }
    }
    List<Double> rates = new ArrayList<>();
    for (List<Stream> round : rounds) {
      rates.addAll(send(round));
    }
    return Spread.of(rates);
  }

  private static Spread pairs(List<ProbeProcess> near, List<ProbeProcess> far) throws IOException {
    List<Stream> pairs = new ArrayList<>();
    for (int i = 0; i < Math.min(near.size(), far.size()); i++) {
      pairs.add(new Stream(near.get(i), List.of(far.get(i))));
    }
    return Spread.of(send(pairs));
  }

  private static Shared shared(ProbeProcess from, List<ProbeProcess> to) throws IOException {
    List<Double> rates = send(List.of(new Stream(from, to)));
    return new Shared(rates.stream().mapToDouble(Double::doubleValue).sum(), Spread.of(rates));
  }

  /** The traffic from one host to one or more others. */
  private record Stream(ProbeProcess from, List<ProbeProcess> to) {}

  /** Runs all streams at once, and returns the rate to each destination. */
  private static List<Double> send(List<Stream> streams) throws IOException {
    for (Stream stream : streams) {
      List<String> to = stream.to.stream().map(probe -> probe.host().address()).toList();
      stream.from.request(
          "send %s %s %s".formatted(WARM_MILLIS, MEASURED_MILLIS, String.join(" ", to)));
    }
    List<Double> rates = new ArrayList<>();
    for (Stream stream : streams) {
      rates.addAll(stream.from.readNumbers());
    }
    return rates;
  }

  private Double localRtt() throws IOException {
    List<ProbeProcess> near = regions.get(0);
    return near.size() < 2 ? null : roundTrip(near.get(0), near.get(1));
  }

  private static double roundTrip(ProbeProcess from, ProbeProcess to) throws IOException {
    from.request("rtt %s %s".formatted(ROUND_TRIPS, to.host().address()));
    return from.readNumbers().get(0);
  }

  @Override
  public void close() {
    regions.forEach(probes -> probes.forEach(ProbeProcess::close));
  }
}
