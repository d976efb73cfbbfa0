package io.picsou.lab.bench.net;

import io.picsou.common.local.BoundProcess;
import io.picsou.testkit.Jvm;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Gives a benchmark command access to the servers on a {@link ShapedNetwork}, for example to write
 * to etcd or to register connectors.
 *
 * <p>A shaped network is never connected to the machine's own network, and a running JVM cannot
 * change its namespace. The command therefore runs itself again in an empty namespace. Every
 * network that it builds there is connected to that namespace, directly in each region, so the
 * command's own traffic is not delayed and does not use the links between the regions.
 */
public final class ControlNamespace {
  /** The system property with the name of the control namespace that this process runs in. */
  private static final String PROPERTY = "picsou.bench.control.namespace";

  private static final long POLL_MILLIS = 200;

  private ControlNamespace() {}

  /** Returns true if this process runs in a control namespace. */
  public static boolean isEntered() {
    return System.getProperty(PROPERTY) != null;
  }

  /**
   * Runs a main class in a new control namespace, with the JVM options, class path, standard output
   * and standard error of this process.
   *
   * @param stopRequested is polled; when it returns true, the new process gets SIGTERM
   * @return the exit code of the new process
   */
  public static int run(Class<?> main, List<String> arguments, BooleanSupplier stopRequested)
      throws IOException, InterruptedException {
    Namespace namespace =
        Namespace.create(NetworkTools.find(), NamespaceName.ofThisProcess(0, "control"));
    try {
      namespace.ip(List.of("link set lo up"));
      // Answer ARP requests only on the device that has the address. Otherwise a host could learn
      // the device in the other region, and reach it through the delay.
      namespace.shell("echo 1 > /proc/sys/net/ipv4/conf/all/arp_ignore");
      Process process =
          BoundProcess.builder(command(namespace, main, arguments))
              .redirectOutput(ProcessBuilder.Redirect.INHERIT)
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      while (!process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
        if (stopRequested.getAsBoolean()) {
          // Process.destroy() would also close standard input, which kills a bound process.
          process.toHandle().destroy();
          return process.waitFor();
        }
      }
      return process.exitValue();
    } finally {
      namespace.remove();
    }
  }

  /**
   * Uses {@code nsenter}, because {@code ip netns exec} also creates a mount namespace. That would
   * hide the namespaces that the command creates from other processes, which must be able to remove
   * them after a crash.
   */
  private static List<String> command(Namespace namespace, Class<?> main, List<String> arguments) {
    List<String> options =
        new ArrayList<>(ManagementFactory.getRuntimeMXBean().getInputArguments());
    options.add("-D" + PROPERTY + "=" + namespace.name());
    List<String> command =
        new ArrayList<>(List.of("nsenter", "--net=/var/run/netns/" + namespace.name()));
    command.addAll(Jvm.withOwnClassPath(options).command(main.getName(), arguments));
    return command;
  }

  /** Connects the control namespace of this process to the bridge of one region. */
  static void connect(NetworkTools tools, Namespace bridges, int region) throws IOException {
    Namespace control = Namespace.existing(tools, System.getProperty(PROPERTY));
    bridges.ip(
        List.of(
            "link add c%s type veth peer name eth%s netns %s"
                .formatted(region, region, control.name()),
            "link set c%s master br%s up".formatted(region, region)));
    control.ip(
        List.of(
            "address add 10.77.255.%s/32 dev eth%s".formatted(region + 1, region),
            "link set eth%s up".formatted(region),
            "route add 10.77.%s.0/24 dev eth%s".formatted(region, region)));
  }
}
