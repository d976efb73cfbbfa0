package io.picsou.etcd.client;

import io.picsou.common.HostPort;
import java.util.Locale;
import org.apache.kafka.common.config.ConfigException;

/**
 * The client URL of one etcd member.
 *
 * @param tls whether the scheme is https
 */
public record EtcdEndpoint(HostPort address, boolean tls) {
  private static final String AFTER_SCHEME = "://";

  public static EtcdEndpoint parse(String key, String text) {
    if (text.indexOf('@') >= 0) {
      String host = text.substring(text.lastIndexOf('@') + 1);
      throw new ConfigException(
          key, host, "must not contain a user name; set etcd.user and etcd.password");
    }
    int end = text.indexOf(AFTER_SCHEME);
    String scheme = end < 0 ? "http" : text.substring(0, end).strip().toLowerCase(Locale.ROOT);
    if (!scheme.equals("http") && !scheme.equals("https")) {
      throw new ConfigException(key, text, "begins with " + scheme + "; write http or https");
    }
    try {
      HostPort address =
          HostPort.parse(end < 0 ? text : text.substring(end + AFTER_SCHEME.length()));
      if (address.port() == 0) {
        throw new ConfigException(key, text, "the port must be within 1 and 65535");
      }
      return new EtcdEndpoint(address, scheme.equals("https"));
    } catch (IllegalArgumentException e) {
      throw new ConfigException(key, text, e.getMessage());
    }
  }

  @Override
  public String toString() {
    return (tls ? "https://" : "http://") + address;
  }
}
