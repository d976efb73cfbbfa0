package io.picsou.standby.pair.rest;

import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.stream.Stream;

/**
 * The REST address of a Connect worker, or of a gateway in front of it.
 *
 * @param base scheme, host, port and base path, without credentials or a trailing slash
 * @param login {@code user:password} from the URL; null if it has none
 */
public record WorkerAddress(URI base, String login) {
  private static final int DEFAULT_PORT = 8083;

  /**
   * Parses a host, a host and port, or a URL.
   *
   * @throws IllegalArgumentException if it is none of these; the message has no password
   */
  public static WorkerAddress parse(String text) {
    boolean url = text.contains("://");
    try {
      URI given = new URI((url ? text : "http://" + text).replaceFirst("/+$", ""));
      if (given.getHost() == null
          || !given.getScheme().matches("https?")
          || given.getRawQuery() != null
          || given.getRawFragment() != null
          || given.getRawPath().contains("@")) {
        throw invalid(text);
      }
      int port = url || given.getPort() >= 0 ? given.getPort() : DEFAULT_PORT;
      URI origin = new URI(given.getScheme(), null, given.getHost(), port, null, null, null);
      return new WorkerAddress(new URI(origin + given.getRawPath()), given.getUserInfo());
    } catch (URISyntaxException e) {
      throw invalid(text);
    }
  }

  private static IllegalArgumentException invalid(String text) {
    return new IllegalArgumentException(
        "'%s' is not an address such as a0:8083 or https://a0:8083".formatted(redact(text)));
  }

  /** The text of an address without its credentials. */
  public static String redact(String text) {
    return text.replaceFirst("(?s)^(\\w+://)?.*@", "$1");
  }

  /** Whether this is the worker with an ID, which is its advertised host or IP address and port. */
  public boolean isWorker(String id) {
    if (isGateway()) {
      return false;
    }
    try {
      return id.equalsIgnoreCase(base.getAuthority())
          || Stream.of(InetAddress.getAllByName(base.getHost()))
              .anyMatch(ip -> id.equals(ip.getHostAddress() + ":" + base.getPort()));
    } catch (UnknownHostException e) {
      return false;
    }
  }

  /** Whether the address has a base path, which only a gateway adds. */
  public boolean isGateway() {
    return !base.getRawPath().isEmpty();
  }

  @Override
  public String toString() {
    return base.toString();
  }

  /** Returns {@code HOST:PORT}, also if the URL leaves out the port. */
  public String hostAndPort() {
    int standard = base.getScheme().equals("https") ? 443 : 80;
    return base.getHost() + ":" + (base.getPort() < 0 ? standard : base.getPort());
  }
}
