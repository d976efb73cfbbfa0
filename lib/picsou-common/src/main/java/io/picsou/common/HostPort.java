package io.picsou.common;

import io.netty.util.NetUtil;
import java.net.IDN;
import java.net.InetAddress;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * An address in the form {@code host:port}, with IPv6 hosts in brackets. Unlike {@link
 * java.net.URI}, it allows underscores in the host, as in the names of containers. Immutable. Only
 * {@link #parse} validates and normalizes; the constructor does not.
 *
 * @param host the host in lower case, with international names in their ASCII form, and IPv6
 *     addresses without brackets
 * @param port 0 to 65535; 0 is valid only for listening, and lets the system choose
 */
public record HostPort(String host, int port) {
  private static final Pattern HOST_NAME = Pattern.compile("[a-z0-9_-]+(?:\\.[a-z0-9_-]+)*+\\.?");

  /** The maximum length of a DNS name, including a trailing dot. */
  private static final int MAX_NAME_LENGTH = 254;

  private static final int MAX_PORT = 0xffff;

  /**
   * Parses an address, ignoring surrounding whitespace and one trailing slash.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  public static HostPort parse(String text) {
    String address = text.strip();
    if (address.endsWith("/")) {
      address = address.substring(0, address.length() - 1);
    }
    rejectOtherUriParts(address);
    int colon = address.lastIndexOf(':');
    if (colon < 0 || (address.startsWith("[") && address.indexOf(']') != colon - 1)) {
      throw malformed(address, "has no port");
    }
    return new HostPort(
        parseHost(address.substring(0, colon), address), parsePort(address, colon + 1));
  }

  private static void rejectOtherUriParts(String address) {
    if (address.contains("://")) {
      throw malformed(address, "has a scheme that does not belong here");
    }
    if (address.indexOf('@') >= 0) {
      // The message omits the user info, which may contain a password.
      throw malformed(address.substring(address.lastIndexOf('@')), "has a user in front");
    }
    if (address.chars().anyMatch(c -> c == '/' || c == '?' || c == '#')) {
      throw malformed(address, "has a path");
    }
    if (address.chars().anyMatch(Character::isWhitespace)) {
      throw malformed(address, "has a space; commas separate addresses");
    }
  }

  private static String parseHost(String host, String address) {
    if (host.startsWith("[")) {
      String inner = host.substring(1, host.length() - 1);
      if (!NetUtil.isValidIpV6Address(inner)) {
        throw malformed(address, "has no IPv6 address in its brackets");
      }
      return inner.toLowerCase(Locale.ROOT);
    }
    if (host.indexOf(':') >= 0) {
      throw malformed(address, "has several colons; an IPv6 address needs brackets");
    }
    String name = ascii(host, address).toLowerCase(Locale.ROOT);
    if (name.length() > MAX_NAME_LENGTH || !HOST_NAME.matcher(name).matches()) {
      throw malformed(address, "has no valid host name");
    }
    return name;
  }

  private static String ascii(String host, String address) {
    try {
      return IDN.toASCII(host);
    } catch (IllegalArgumentException e) {
      throw malformed(address, "has no valid host name");
    }
  }

  private static int parsePort(String address, int start) {
    String digits = address.substring(start);
    if (!digits.matches("[0-9]{1,9}")) {
      throw malformed(address, "has no port");
    }
    int port = Integer.parseInt(digits);
    if (port > MAX_PORT) {
      throw malformed(address, "has a port above " + MAX_PORT);
    }
    return port;
  }

  private static IllegalArgumentException malformed(String address, String reason) {
    return new IllegalArgumentException("'" + address + "' " + reason + "; write host:port");
  }

  /**
   * Returns whether the host is {@code localhost} or a loopback address. Other names are not
   * resolved, because their addresses can change.
   */
  public boolean isLoopback() {
    InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
    return literal == null ? host.equals("localhost") : literal.isLoopbackAddress();
  }

  /** Returns the address in the form that {@link #parse} reads. */
  @Override
  public String toString() {
    return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
  }
}
