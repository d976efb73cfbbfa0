package io.picsou.transport.config;

import io.picsou.common.HostPorts;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides whether an end of a link may run without TLS. Anyone who reaches a plaintext receiver can
 * write to the copy, and anyone on the path can read the log. So the link must stay on the loopback
 * interface, unless the user declares that something else protects it.
 *
 * <p>Host names are not resolved for this decision, because their addresses can change.
 */
public final class PlaintextRule {
  private static final String ON_ONE_MACHINE =
      " If both ends are on one machine, listen on 127.0.0.1 instead. For a pair, repeating picsou"
          + " connect start does that.";

  private PlaintextRule() {}

  /**
   * Returns why an end without TLS is refused, and the remedy.
   *
   * @param protocol the value of {@code picsou.security.protocol}, or null
   * @param addresses where the end connects to, by the name of the setting, and then where it
   *     listens
   */
  public static Optional<String> refusal(String protocol, Map<String, List<HostPorts>> addresses) {
    if (protocol != null) {
      return protocol.equalsIgnoreCase(LinkKeys.PLAINTEXT)
          ? Optional.empty()
          : Optional.of(message("%s is %s".formatted(LinkKeys.SECURITY_PROTOCOL, protocol)));
    }
    for (Map.Entry<String, List<HostPorts>> setting : addresses.entrySet()) {
      for (HostPorts address : setting.getValue()) {
        if (!address.isLoopback()) {
          String cause = "%s in %s is not a loopback address".formatted(address, setting.getKey());
          boolean onlyListens = setting.getKey().equals(LinkKeys.LISTEN);
          return Optional.of(message(cause) + (onlyListens ? ON_ONE_MACHINE : ""));
        }
      }
    }
    return Optional.empty();
  }

  /**
   * The message names {@code picsou.secret} first, so that a validation reports it at that setting.
   * It also names the other settings that turn on TLS, so that a validation omits it if one of them
   * has an error of its own.
   */
  private static String message(String cause) {
    return ("Set %s, because the link needs TLS: %s. Create a secret with `%s`, and give both ends"
            + " the same value. To use certificates instead, set picsou.ssl.keystore.location,"
            + " picsou.ssl.keystore.key or %s. If a service mesh protects the link, set %s=%s.")
        .formatted(
            LinkKeys.SECRET,
            cause,
            LinkKeys.CREATE_SECRET,
            LinkKeys.TLS_CERT,
            LinkKeys.SECURITY_PROTOCOL,
            LinkKeys.PLAINTEXT);
  }
}
