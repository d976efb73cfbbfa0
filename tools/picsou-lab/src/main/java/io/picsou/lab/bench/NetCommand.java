package io.picsou.lab.bench;

import io.picsou.lab.bench.net.NetworkMeasurement;
import io.picsou.lab.bench.net.NetworkMeter;
import io.picsou.lab.bench.net.NetworkShape;
import io.picsou.lab.bench.net.ShapedNetwork;
import io.picsou.lab.bench.rounds.Results;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code picsou bench net}: measures how closely a shaped network matches its limits on this
 * machine.
 */
@Command(
    name = "net",
    description = {
      "Builds a shaped network, measures it, and removes it.",
      "Each host is a network namespace of its own, in two regions A and B. Linux only, as root."
    })
final class NetCommand implements Callable<Integer> {
  @Option(
      names = "--hosts",
      paramLabel = "N",
      defaultValue = "4",
      description = "Number of hosts in each region. Default: ${DEFAULT-VALUE}")
  private int hosts;

  @Option(
      names = "--nic-mbit",
      paramLabel = "N",
      defaultValue = "0",
      description = "Bandwidth of each host in each direction, in Mbit/s. Default: no limit")
  private int nicMbit;

  @Mixin private NetworkArguments links;

  @Option(names = "--json", description = "Print the results as JSON.")
  private boolean json;

  @Spec private CommandSpec spec;

  /** The JSON output: the requested limits and the measured values. */
  record Report(NetworkShape shape, NetworkMeasurement measured) {}

  @Override
  public Integer call() throws IOException {
    NetworkShape shape = shape();
    NetworkMeasurement measured;
    try (ShapedNetwork network = ShapedNetwork.build(shape)) {
      measured = NetworkMeter.measure(network);
    }
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(Results.JSON.writeValueAsString(new Report(shape, measured)));
    } else {
      NetText.print(shape, measured, out);
    }
    out.flush();
    return ExitCode.OK;
  }

  private NetworkShape shape() {
    try {
      return links.limits(nicMbit).shape(names("a"), names("b"));
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage());
    }
  }

  private List<String> names(String region) {
    return IntStream.range(0, hosts).mapToObj(i -> region + i).toList();
  }
}
