package io.picsou.lab.bench.net;

import io.picsou.testkit.Host;
import io.picsou.testkit.LineProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Connects the bridges of the two regions. Traffic leaves region i through the device xi, whose
 * queue limits and counts it. The delay is added between the peers of these devices, y0 and y1.
 */
final class RegionLink {
  /**
   * The highest rate for which a delay line's buffer is sized. It also applies without a NIC limit.
   */
  private static final int MAX_MBIT = 10_000;

  /**
   * The time that a delay line buffers beyond its delay, because a busy machine schedules it late.
   */
  private static final int SLACK_MILLIS = 50;

  private static final int MIN_CAPACITY_BYTES = 4 << 20;
  private static final int MAX_CAPACITY_BYTES = 128 << 20;

  /**
   * The delay line runs at a high priority, so that it does not wait for the measured processes.
   */
  private static final List<String> HIGH_PRIORITY = List.of("nice", "-n", "-15");

  private static final int BYTES_PER_MBIT_MILLI = 125;

  /**
   * A device index that no real device has, because the kernel creates the global file
   * /dev/tapINDEX.
   */
  private static final int FIRST_TAP_INDEX = 900_001;

  /**
   * A script that creates the device files in a private file system, and then runs its arguments.
   * The files in /dev cannot be used: their names are global, but device indexes are only unique
   * within one namespace.
   */
  private static final String WITH_DEVICE_FILES =
      """
      mount -t tmpfs picsou /mnt
      for tap in tap0 tap1; do
        mknod -m 600 /mnt/$tap c $(cat /sys/class/net/$tap/tap*/dev | tr : ' ')
      done
      exec "$@"
      """;

  private final Namespace bridges;
  private final NetworkShape shape;
  private Delay delay = Delay.NONE;

  /** Null without a delay line. */
  private LineProcess process;

  private RegionLink(Namespace bridges, NetworkShape shape) {
    this.bridges = bridges;
    this.shape = shape;
  }

  /** Connects the bridges br0 and br1. */
  static RegionLink join(Namespace bridges, NetworkShape shape) throws IOException {
    RegionLink link = new RegionLink(bridges, shape);
    link.addDevices();
    if (shape.tcp().lossPercent() > 0 || (shape.rttMillis() > 0 && !link.hasNetem())) {
      link.delayLine();
      link.delay = Delay.DELAY_LINE;
    } else {
      link.connectDirectly();
      if (shape.rttMillis() > 0) {
        link.netem();
        link.delay = Delay.NETEM;
      }
    }
    link.limit(true);
    return link;
  }

  Delay delay() {
    return delay;
  }

  Map<String, Long> pids() {
    return process == null ? Map.of() : Map.of("line", process.server().pid());
  }

  /** Switches the shared line's limit and the loss on or off, which may reset the byte counts. */
  void limit(boolean limited) throws IOException {
    TrafficLimits limits = new TrafficLimits(shape);
    bridges.tc(List.of(limits.line("x0", limited), limits.line("x1", limited)));
    if (process != null) {
      process.send(String.valueOf(limited ? shape.tcp().lossPercent() : 0));
    }
  }

  /**
   * Returns the bytes that have crossed. They come from the queues, because a device's own counters
   * would miss the headers of coalesced segments.
   */
  WireBytes bytes() throws IOException {
    return new WireBytes(bridges.sentBytes("x0"), bridges.sentBytes("x1"));
  }

  private void addDevices() throws IOException {
    for (int i = 0; i < 2; i++) {
      bridges.ip(
          List.of(
              "link add x%s type veth peer name y%s".formatted(i, i),
              "link set x%s master br%s up".formatted(i, i),
              "link set y%s up".formatted(i)));
    }
  }

  private void connectDirectly() throws IOException {
    bridges.ip(
        List.of(
            "link add wan type bridge",
            "link set wan up",
            "link set y0 master wan",
            "link set y1 master wan"));
  }

  private boolean hasNetem() {
    try {
      bridges.tc(List.of("qdisc add dev lo root netem delay 1us", "qdisc del dev lo root"));
      return true;
    } catch (IOException e) {
      return false; // The kernel has no netem.
    }
  }

  private void netem() throws IOException {
    String qdisc =
        "root netem delay %sus limit %s".formatted(oneWayMicros(), TrafficLimits.UNLIMITED_PACKETS);
    bridges.tc(List.of("qdisc add dev y0 " + qdisc, "qdisc add dev y1 " + qdisc));
  }

  private void delayLine() throws IOException {
    List<String> lines = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      lines.add(
          "link add link y%s name tap%s index %s type macvtap mode passthru"
              .formatted(i, i, FIRST_TAP_INDEX + i));
      // A short queue would lose packets whenever the delay line waits for a CPU.
      lines.add("link set tap%s txqueuelen 10000 up".formatted(i));
    }
    try {
      bridges.ip(lines);
    } catch (IOException e) {
      throw new IOException(
          "loss-percent, and rtt-ms without netem, need the kernel's module macvtap: "
              + e.getMessage(),
          e);
    }
    startDelayLine();
  }

  private void startDelayLine() throws IOException {
    List<String> command = new ArrayList<>(bridges.commandPrefix());
    command.addAll(List.of("sh", "-e", "-c", WITH_DEVICE_FILES, "sh"));
    command.addAll(HIGH_PRIORITY);
    command.addAll(JavaProcess.command(DelayLine.class, capacityBytes() * 2));
    command.addAll(List.of("/mnt/tap0", "/mnt/tap1"));
    command.add(Long.toString(oneWayMicros() * 1000));
    command.add(Long.toString(capacityBytes()));
    // The delay line exits with this process, and is killed when its namespace is removed.
    process = JavaProcess.start("the delay line", Host.loopback("line"), command);
    JavaProcess.awaitReady(process);
  }

  private long oneWayMicros() {
    return shape.rttMillis() * 500L;
  }

  /** Returns the size of the delay line's buffer for each direction. */
  private long capacityBytes() {
    int hosts = Math.max(shape.regions().get(0).size(), shape.regions().get(1).size());
    long mbit = shape.nicMbit() == 0 ? MAX_MBIT : Math.min(MAX_MBIT, shape.nicMbit() * hosts);
    long bytes = mbit * BYTES_PER_MBIT_MILLI * (shape.rttMillis() + SLACK_MILLIS);
    return Math.min(MAX_CAPACITY_BYTES, Math.max(MIN_CAPACITY_BYTES, bytes));
  }
}
