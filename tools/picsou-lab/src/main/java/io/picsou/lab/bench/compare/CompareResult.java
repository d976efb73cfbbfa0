package io.picsou.lab.bench.compare;

import io.picsou.lab.bench.net.NetworkMeasurement;
import io.picsou.lab.bench.rounds.Environment;
import io.picsou.lab.bench.rounds.Spread;
import java.util.List;
import java.util.stream.Stream;

/**
 * The result of a comparison. Its components are the fields of the command's JSON output.
 *
 * @param network the measured values of the shaped network, or null on the loopback interface
 * @param ceiling the result of one raw gRPC stream, whose bytes are counted as entries, or null
 */
public record CompareResult(
    CompareOptions parameters,
    Environment environment,
    NetworkMeasurement network,
    SystemResult ceiling,
    List<SystemResult> systems) {

  /** The results of one system. Its guarantee is called {@code promise} in the JSON format. */
  public record SystemResult(
      String name, Guarantee promise, List<RoundResult> rounds, Summary summary) {}

  /**
   * The medians over the rounds. See {@link RoundResult} for the metrics.
   *
   * @param toAta the throughput as a multiple of ATA's, or null if ATA did not run
   * @param toKafka the throughput as a multiple of KAFKA's, or null if KAFKA did not run
   * @param ofCeiling the rate of all copies that the receivers need, as a share of one raw gRPC
   *     stream
   * @param latencyMillis p50, p99 and p99.9, or empty unless every round has a latency
   */
  public record Summary(
      Spread entriesPerSecond,
      Spread megabytesPerSecond,
      double quacksPerSecond,
      Double committedPerSecond,
      Spread lagSeconds,
      Double toAta,
      Double toKafka,
      Double ofCeiling,
      RoundResult.Wire wire,
      double cpuSeconds,
      Double cpuUtilization,
      double peakMegabytes,
      List<Double> latencyMillis) {}

  /** Returns the violated guarantees of all rounds, which is an empty list after a good run. */
  public List<String> problems() {
    return systems.stream()
        .flatMap(
            system -> system.rounds().stream().flatMap(round -> describe(system.name(), round)))
        .toList();
  }

  private static Stream<String> describe(String system, RoundResult round) {
    return round.verdict().problems().stream()
        .map(problem -> system + " in round " + round.round() + ": " + problem);
  }
}
