package io.picsou.lab.bench;

import io.picsou.lab.bench.net.TcpConditions;
import picocli.CommandLine.Option;

/** The options for packet loss and congestion control, of all commands that shape a network. */
final class TcpArguments {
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

  TcpConditions conditions() {
    return new TcpConditions(lossPercent, congestionControl);
  }
}
