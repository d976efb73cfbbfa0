package io.picsou.lab.bench.net;

import io.picsou.testkit.Host;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A network with limited bandwidth and added delay on this machine. Every host is a network
 * namespace, and one more namespace has the bridges that connect them. It is not connected to the
 * machine's own network, so a client must run on one of its hosts or in a {@link ControlNamespace}.
 *
 * <p>{@link #close} removes the network and kills the processes on its hosts. A shutdown hook does
 * the same. After {@code kill -9}, the next {@link #build} removes it. It requires Linux and root.
 * Thread-safe.
 */
public final class ShapedNetwork implements Network, AutoCloseable {
  private static final AtomicInteger RUNS = new AtomicInteger();
  private static final String BRIDGES = "bridges";

  /**
   * The format of a host's address, from its region and its number in that region. Namespaces have
   * their own routes, so the range cannot conflict with the machine's.
   */
  private static final String ADDRESS_FORMAT = "10.77.%s.%s";

  private record Node(Host host, int region, Namespace namespace, String port) {}

  private final NetworkShape shape;
  private final NetworkTools tools;
  private final int run = RUNS.incrementAndGet();

  /** The namespaces in order of creation. The first one holds the bridges. */
  private final List<Namespace> namespaces = new ArrayList<>();

  private final Map<String, Node> hosts = new LinkedHashMap<>();
  private final Thread hook = new Thread(this::closeAtExit, "shaped-network");

  /** Null with one region. */
  private RegionLink link;

  private boolean linksLimited = true;
  private boolean closed;

  private ShapedNetwork(NetworkShape shape, NetworkTools tools) {
    this.shape = shape;
    this.tools = tools;
  }

  /**
   * Builds a network, after removing those that killed processes have left behind.
   *
   * @throws IOException if a prerequisite is missing or a command fails
   */
  public static ShapedNetwork build(NetworkShape shape) throws IOException {
    NetworkTools tools = NetworkTools.find();
    for (Namespace orphan : Namespace.orphans(tools)) {
      orphan.remove();
    }
    ShapedNetwork network = new ShapedNetwork(shape, tools);
    Runtime.getRuntime().addShutdownHook(network.hook);
    try {
      network.build();
      return network;
    } catch (IOException | RuntimeException e) {
      network.closeAfter(e);
      throw e;
    }
  }

  private synchronized void build() throws IOException {
    checkOpen();
    Namespace bridges = createNamespace(BRIDGES);
    List<String> commands = new ArrayList<>();
    for (int region = 0; region < shape.regions().size(); region++) {
      commands.add("link add br%s type bridge".formatted(region));
      commands.add("link set br%s up".formatted(region));
    }
    bridges.ip(commands);
    if (shape.regions().size() == 2) {
      link = RegionLink.join(bridges, shape);
    }
    for (int region = 0; region < shape.regions().size(); region++) {
      List<String> names = shape.regions().get(region);
      for (int i = 0; i < names.size(); i++) {
        addHost(names.get(i), region, ADDRESS_FORMAT.formatted(region, i + 1));
      }
      if (ControlNamespace.isEntered()) {
        ControlNamespace.connect(tools, bridges, region);
      }
    }
  }

  private Namespace createNamespace(String name) throws IOException {
    Namespace namespace = Namespace.create(tools, NamespaceName.ofThisProcess(run, name));
    namespaces.add(namespace);
    namespace.shell(TcpSettings.script(shape));
    return namespace;
  }

  private void addHost(String name, int region, String address) throws IOException {
    Namespace bridges = namespaces.get(0);
    Namespace host = createNamespace("host-" + name);
    String port = "h" + hosts.size();
    bridges.ip(
        List.of(
            "link add %s type veth peer name eth0 netns %s".formatted(port, host.name()),
            "link set %s master br%s up".formatted(port, region)));
    host.ip(
        List.of(
            "link set lo up",
            "address add %s/16 dev eth0 noprefixroute".formatted(address),
            "link set eth0 up"));
    TcpSettings.addRoute(host, "10.77.0.0/16 dev eth0", shape.tcp().congestionControl());
    TrafficLimits limits = new TrafficLimits(shape);
    host.tc(limits.sender("eth0", addressesOutside(region)));
    bridges.tc(limits.nic(port));
    hosts.put(name, new Node(new Host(name, address, host.commandPrefix()), region, host, port));
  }

  @Override
  public synchronized void limitLinks(boolean limited) throws IOException {
    if (limited == linksLimited) {
      return;
    }
    linksLimited = limited;
    if (link != null) {
      link.limit(limited);
    }
    if (shape.pairMbit() > 0 || shape.nicMbit() > 0) {
      for (Node node : hosts.values()) {
        List<String> limits =
            new TrafficLimits(shape).sender("eth0", addressesOutside(node.region()));
        node.namespace().tc(limited ? limits : List.of("qdisc del dev eth0 root"));
        if (shape.nicMbit() > 0) {
          namespaces
              .get(0)
              .tc(
                  limited
                      ? new TrafficLimits(shape).nic(node.port())
                      : List.of("qdisc del dev " + node.port() + " root"));
        }
      }
    }
  }

  @Override
  public synchronized Optional<WireBytes> wireBytes() throws IOException {
    checkOpen();
    return link == null ? Optional.empty() : Optional.of(link.bytes());
  }

  @Override
  public synchronized Map<String, Long> pids() {
    return link == null ? Map.of() : link.pids();
  }

  private List<String> addressesOutside(int region) {
    List<String> addresses = new ArrayList<>();
    for (int other = 0; other < shape.regions().size(); other++) {
      for (int i = 0; other != region && i < shape.regions().get(other).size(); i++) {
        addresses.add(ADDRESS_FORMAT.formatted(other, i + 1));
      }
    }
    return addresses;
  }

  public NetworkShape shape() {
    return shape;
  }

  /** Returns the mechanism that delays traffic between the regions. */
  public synchronized Delay delay() {
    return link == null ? Delay.NONE : link.delay();
  }

  @Override
  public synchronized Host host(String name) {
    if (!hosts.containsKey(name)) {
      throw new IllegalArgumentException("the network has no host " + name);
    }
    return hosts.get(name).host();
  }

  private void checkOpen() {
    if (closed) {
      throw new IllegalStateException("the network is closed");
    }
  }

  /**
   * Kills the processes on the hosts and removes the network. It is idempotent.
   *
   * @throws IOException if a namespace could not be removed
   */
  @Override
  public void close() throws IOException {
    boolean interrupted = Thread.interrupted(); // An interrupt must not prevent the cleanup.
    try {
      remove();
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
    removeHook();
  }

  /** Removes the hosts before the bridges, so that their processes do not log network errors. */
  private synchronized void remove() throws IOException {
    closed = true;
    IOException failure = null;
    for (int i = namespaces.size() - 1; i >= 0; i--) {
      try {
        namespaces.remove(i).remove();
      } catch (IOException e) {
        failure = e;
      }
    }
    if (failure != null) {
      throw failure;
    }
  }

  private void removeHook() {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The JVM is shutting down. Its hook will find the network closed.
    }
  }

  private void closeAfter(Exception failure) {
    try {
      close();
    } catch (IOException e) {
      failure.addSuppressed(e);
    }
  }

  private void closeAtExit() {
    try {
      remove();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
