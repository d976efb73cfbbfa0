package io.picsou.lab.bench;

import io.picsou.lab.bench.compare.CompareOptions.Limits;
import io.picsou.lab.bench.net.TcpConditions;
import picocli.CommandLine.Option;

/** The options for the links between two regions, of all commands that shape a network. */
final class NetworkArguments {
  @Option(
      names = "--pair-mbit",
      paramLabel = "N",
      description =
          "Bandwidth from one host to one host in the other region, in Mbit/s. Each replica, worker"
              + " and broker has its own host (Linux, as root). Default: no limit")
  private double pairMbit;

  @Option(
      names = "--line-mbit",
      paramLabel = "N",
      description =
          "Bandwidth of one line that all traffic between the regions shares, in Mbit/s (Linux, as"
              + " root). Default: no limit")
  private double lineMbit;

  @Option(
      names = "--rtt-ms",
      paramLabel = "N",
      description =
          "Round-trip time between the regions, in ms (Linux, as root). Default: no delay")
  private int rttMillis;

  @Option(
      names = "--loss-percent",
      paramLabel = "N",
      description =
          "Percentage of packets that are lost between the regions in each direction, such as 0.1"
              + " (Linux, as root). Default: no loss")
  private double lossPercent;

  @Option(
      names = "--congestion-control",
      paramLabel = "NAME",
      description =
          "TCP congestion control on a shaped network, such as bbr (Linux, as root). Default: cubic")
  private String congestionControl = TcpConditions.DEFAULT.congestionControl();

  Limits limits(int nicMbit) {
    return new Limits(
        nicMbit, pairMbit, lineMbit, rttMillis, new TcpConditions(lossPercent, congestionControl));
  }
}
