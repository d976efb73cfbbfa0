package io.picsou.common;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A range of ports on one host, in the form {@code host:7100-7109}, or a single address. Immutable.
 *
 * @param host as in {@link HostPort}
 * @param first the first port
 * @param last the last port; a range has at most {@link #MAX_PORTS} ports
 */
public record HostPorts(String host, int first, int last) {
  /** The maximum size of a range. Trying more ports one by one would take too long. */
  public static final int MAX_PORTS = 100;

  private static final Pattern RANGE = Pattern.compile("(.*:)([0-9]+)\\s*-\\s*([0-9]+)/?");

  /**
   * Parses host:port or host:first-last.
   *
   * @throws IllegalArgumentException if the text is malformed
   */
  public static HostPorts parse(String text) {
    Matcher range = RANGE.matcher(text.strip());
    if (!range.matches()) {
      HostPort one = HostPort.parse(text);
      return new HostPorts(one.host(), one.port(), one.port());
    }
    HostPort first = HostPort.parse(range.group(1) + range.group(2));
    HostPort last = HostPort.parse(range.group(1) + range.group(3));
    int count = last.port() - first.port() + 1;
    if (first.port() == 0 || count < 1 || count > MAX_PORTS) {
      throw new IllegalArgumentException(
          "'%s' is not a range of 1 to %s ports; write host:first-last, such as w0:7100-7109"
              .formatted(text.strip(), MAX_PORTS));
    }
    return new HostPorts(first.host(), first.port(), last.port());
  }

  /** Returns the addresses in the order of their ports. */
  public List<HostPort> addresses() {
    return IntStream.rangeClosed(first, last).mapToObj(port -> new HostPort(host, port)).toList();
  }

  /** Returns whether the host is a {@linkplain HostPort#isLoopback loopback address}. */
  public boolean isLoopback() {
    return new HostPort(host, first).isLoopback();
  }

  /** Returns the form that {@link #parse} reads. */
  @Override
  public String toString() {
    String address = new HostPort(host, first).toString();
    return first == last ? address : address + "-" + last;
  }
}
