package io.picsou.lab.bench.net;

import java.util.ArrayList;
import java.util.List;

/** Generates the {@code tc} commands that limit bandwidth. It does not run them. */
final class TrafficLimits {
  /** A queue holds this much traffic at its rate, or one round trip if that is longer. */
  static final int QUEUE_MILLIS = 50;

  private static final int MIN_QUEUE_BYTES = 128 << 10;

  /** More packets than are ever in flight. */
  static final int UNLIMITED_PACKETS = 1_000_000;

  /**
   * A token bucket holds this much traffic at its rate, which is more than the kernel's timer
   * resolution.
   */
  private static final int BURST_MILLIS = 2;

  /**
   * Lets 64 KiB of coalesced segments pass as one frame. Splitting them would make the CPUs of a
   * busy machine the bottleneck.
   */
  private static final int MIN_BURST_BYTES = 72 << 10;

  /** On a slow link, a larger bucket would be a noticeable share of a whole measurement. */
  private static final int MAX_BURST_MILLIS = 200;

  private static final int BYTES_PER_MBIT_MILLI = 125;

  /**
   * Class 1:2 is for traffic within the region. Each remote host has its own class, starting at
   * this one.
   */
  private static final int FIRST_PAIR_CLASS = 0x10;

  private final NetworkShape shape;

  TrafficLimits(NetworkShape shape) {
    this.shape = shape;
  }

  /** Returns the commands that limit the outgoing traffic of a device to the NIC's bandwidth. */
  List<String> nic(String device) {
    if (shape.nicMbit() == 0) {
      return List.of();
    }
    return List.of("qdisc add dev %s root %s".formatted(device, tbf(shape.nicMbit())));
  }

  /**
   * Returns the command for the queue through which all traffic leaves a region. Without a limit,
   * the queue only counts the bytes.
   */
  String line(String device, boolean limited) {
    return "qdisc replace dev %s root %s"
        .formatted(
            device,
            limited && shape.lineMbit() > 0
                ? tbf(shape.lineMbit())
                : "pfifo limit " + UNLIMITED_PACKETS);
  }

  private String tbf(double mbit) {
    return "tbf rate %smbit burst %s limit %s"
        .formatted(NetworkShape.text(mbit), burst(mbit), queue(mbit));
  }

  /**
   * Returns the commands that limit a host's outgoing traffic, in total and to each remote host.
   *
   * @param farAddresses the addresses of the other region's hosts
   */
  List<String> sender(String device, List<String> farAddresses) {
    if (shape.pairMbit() == 0 || farAddresses.isEmpty()) {
      return nic(device);
    }
    List<String> lines = new ArrayList<>();
    boolean limited = shape.nicMbit() > 0;
    // Without a NIC limit, traffic that matches no filter bypasses all classes.
    lines.add("qdisc add dev %s root handle 1: htb default %s".formatted(device, limited ? 2 : 0));
    String parent = "1:";
    // The classes have equal guaranteed rates that add up to the NIC's, and borrow the rest.
    long sharedKbit = Math.max(8, shape.nicMbit() * 1000L / (farAddresses.size() + 1));
    if (limited) {
      addClass(lines, device, parent, "1:1", shape.nicMbit() * 1000L, shape.nicMbit());
      parent = "1:1";
      addLeaf(lines, device, parent, "1:2", sharedKbit, shape.nicMbit());
    }
    double pairMbit = shape.effectivePairMbit();
    for (int i = 0; i < farAddresses.size(); i++) {
      String id = "1:" + Integer.toHexString(FIRST_PAIR_CLASS + i);
      long kbit = Math.min(limited ? sharedKbit : Long.MAX_VALUE, Math.round(pairMbit * 1000));
      addLeaf(lines, device, parent, id, kbit, pairMbit);
      lines.add(
          "filter add dev %s parent 1: protocol ip prio 1 u32 match ip dst %s/32 flowid %s"
              .formatted(device, farAddresses.get(i), id));
    }
    return lines;
  }

  private void addLeaf(
      List<String> lines, String device, String parent, String id, long kbit, double ceilMbit) {
    addClass(lines, device, parent, id, kbit, ceilMbit);
    lines.add("qdisc add dev %s parent %s bfifo limit %s".formatted(device, id, queue(ceilMbit)));
  }

  private static void addClass(
      List<String> lines, String device, String parent, String id, long kbit, double ceilMbit) {
    lines.add(
        "class add dev %s parent %s classid %s htb rate %skbit ceil %smbit burst %s cburst %s quantum %s"
            .formatted(
                device,
                parent,
                id,
                kbit,
                NetworkShape.text(ceilMbit),
                burst(ceilMbit),
                burst(ceilMbit),
                MIN_BURST_BYTES));
  }

  private static long burst(double mbit) {
    return Math.min(
        bytes(mbit, MAX_BURST_MILLIS), Math.max(MIN_BURST_BYTES, bytes(mbit, BURST_MILLIS)));
  }

  private long queue(double mbit) {
    return Math.max(MIN_QUEUE_BYTES, bytes(mbit, Math.max(QUEUE_MILLIS, shape.rttMillis())));
  }

  private static long bytes(double mbit, int millis) {
    return Math.round(mbit * BYTES_PER_MBIT_MILLI * millis);
  }
}
