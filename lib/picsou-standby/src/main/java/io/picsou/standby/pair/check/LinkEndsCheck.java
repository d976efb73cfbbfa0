package io.picsou.standby.pair.check;

import static io.picsou.standby.pair.model.ConnectorRole.RECEIVER;
import static io.picsou.standby.pair.model.ConnectorRole.SENDER;
import static io.picsou.standby.pair.model.PairSide.items;

import io.picsou.common.HostPorts;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Side;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.transport.config.LinkKeys;
import io.picsou.transport.config.PlaintextRule;
import io.picsou.transport.endpoint.LinkConfig;
import io.picsou.transport.handshake.EndpointIdentity;
import io.picsou.transport.handshake.LinkTls;
import io.picsou.transport.handshake.SharedSettings;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigTransformer;

/**
 * Checks that the senders and the receivers of a link fit together. The workers validate each
 * connector alone, so they accept settings with which the link stalls.
 */
public final class LinkEndsCheck {
  private final PairLink link;
  private final Map<String, String> senders;
  private final Map<String, String> receivers;

  /** The findings by the name of their rule. The name contains no value of a setting. */
  private final Map<String, Finding> findings = new LinkedHashMap<>();

  private LinkEndsCheck(PairLink link, Function<ConnectorRole, Map<String, String>> settings) {
    this.link = link;
    senders = settings.apply(SENDER);
    receivers = settings.apply(RECEIVER);
    for (Runnable rule :
        List.<Runnable>of(
            this::checkHandshake, this::checkTls, this::checkWindows, this::checkPorts)) {
      try {
        rule.run();
      } catch (IllegalArgumentException | ConfigException e) {
        // A value is malformed or refers to a config provider. The workers validate it.
      }
    }
  }

  /** Checks the pair file. Only what the handshake or the workers refuse is an error. */
  static List<Finding> findings(PairLink link) {
    return List.copyOf(new LinkEndsCheck(link, link::settings).findings.values());
  }

  /** Returns whether a link lacks TLS although it needs it. {@link #findings} then says so. */
  static boolean lacksTls(PairLink link) {
    return new LinkEndsCheck(link, link::settings).findings.containsKey(LinkKeys.SECRET);
  }

  /**
   * Returns the problems that a change would add to a running link, in whole sentences.
   *
   * @param before the registered settings of the connectors
   * @param after their new settings
   */
  public static List<String> newProblems(
      PairLink link,
      Map<ConnectorRole, Map<String, String>> before,
      Map<ConnectorRole, Map<String, String>> after) {
    LinkEndsCheck old = new LinkEndsCheck(link, before::get);
    LinkEndsCheck changed = new LinkEndsCheck(link, after::get);
    if (old.mayMapPorts() && changed.movesListenersByDefault(old)) {
      return List.of(
          "%s: the receivers listen on %s, and would move to the ports of %1$s.%s. If those are mapped, set %1$s.%s=%2$s, and otherwise set it to %s."
              .formatted(
                  link.to(), old.listen(), LinkKeys.PLACES, LinkKeys.LISTEN, changed.listen()));
    }
    changed.findings.keySet().removeAll(old.findings.keySet());
    // Only hosts at which senders have reached the receivers' own ports are known not to map them.
    if (!old.hosts().containsAll(changed.hosts())) {
      changed.findings.remove(LinkKeys.PLACES);
    }
    return changed.findings.values().stream().map(each -> each.text() + ".").toList();
  }

  private void checkHandshake() {
    for (SharedSettings.Difference each :
        SharedSettings.compare(endpoint(senders), endpoint(receivers))) {
      findings.put(
          each.setting(),
          Finding.error(
              "%s must be the same at both ends of the link, but is %s at %s and %s at %s. Set it without the name of a side"
                  .formatted(each.setting(), each.first(), link.from(), each.second(), link.to())));
    }
  }

  /** Parses only the shared settings, because others name files that only the workers have. */
  private EndpointIdentity endpoint(Map<String, String> settings) {
    Map<String, String> shared = new HashMap<>(settings);
    shared.keySet().retainAll(SharedSettings.names());
    shared.values().removeIf(String::isBlank);
    shared.keySet().removeIf(key -> isReference(senders, key) || isReference(receivers, key));
    shared.putAll(Map.of(LinkKeys.PLACES, "localhost:1", LinkKeys.COMPRESSION, "none"));
    Peer sender = new Peer(Side.SENDING, 0);
    LinkConfig config =
        new LinkConfig(
            new AbstractConfig(LinkConfig.define(new ConfigDef()), shared, false), sender.side());
    return EndpointIdentity.of(config.link(), sender, config.options());
  }

  private static boolean isReference(Map<String, String> settings, String key) {
    return ConfigTransformer.DEFAULT_PATTERN.matcher(settings.getOrDefault(key, "")).find();
  }

  private void checkTls() {
    boolean sends = LinkTls.isOn(senders::get);
    if (sends != LinkTls.isOn(receivers::get)) {
      findings.put(
          "TLS",
          Finding.error(
              "only %s uses TLS, so the link cannot connect. Give both sides the same %s, or certificates in picsou.ssl.* or picsou.tls.*"
                  .formatted(sends ? link.from() : link.to(), LinkKeys.SECRET)));
    } else if (hasOtherSecrets()) {
      findings.put(
          "secrets",
          Finding.error(
              "the sides have different values of %s, so the link cannot connect"
                  .formatted(LinkKeys.SECRET)));
    } else if (!sends) {
      // Workers refuse it too, but a gateway may block their validation.
      plaintextRefusal(senders, LinkKeys.PLACES)
          .or(() ->
              plaintextRefusal(receivers, LinkKeys.PLACES, LinkKeys.LOCAL_PLACES, LinkKeys.LISTEN))
          .map(text -> Finding.error(link.pair().file() + ": " + text.replaceFirst("\\.$", "")))
          .ifPresent(error -> findings.put(LinkKeys.SECRET, error));
    }
  }

  private boolean hasOtherSecrets() {
    return Stream.of(senders, receivers)
            .filter(end -> !isReference(end, LinkKeys.SECRET))
            .map(end -> end.getOrDefault(LinkKeys.SECRET, "").replaceAll("\\s", ""))
            .filter(secret -> !secret.isEmpty())
            .distinct()
            .count()
        > 1;
  }

  private static Optional<String> plaintextRefusal(Map<String, String> end, String... keys) {
    if (isReference(end, LinkKeys.SECURITY_PROTOCOL)) {
      return Optional.empty();
    }
    Map<String, List<HostPorts>> addresses = new LinkedHashMap<>();
    for (String key : keys) {
      addresses.put(key, items(end.getOrDefault(key, "")).stream().map(HostPorts::parse).toList());
    }
    String protocol = end.getOrDefault(LinkKeys.SECURITY_PROTOCOL, "").strip();
    return PlaintextRule.refusal(protocol.isEmpty() ? null : protocol, addresses);
  }

  private void checkWindows() {
    long send = Long.parseLong(link.type(SENDER).effectiveValue(senders, LinkKeys.SEND_WINDOW));
    long receive =
        Long.parseLong(link.type(RECEIVER).effectiveValue(receivers, LinkKeys.RECEIVE_WINDOW));
    if (send > LinkOptions.roomFor(receive)) {
      findings.put(
          LinkKeys.SEND_WINDOW,
          Finding.warning(
              "%s of %s must be at least twice %s of %s. Raise it"
                  .formatted(
                      LinkKeys.RECEIVE_WINDOW, link.to(), LinkKeys.SEND_WINDOW, link.from())));
    }
  }

  /** Connect may run all receivers on one worker, where each takes the first free port. */
  private void checkPorts() {
    int count = items(receivers.getOrDefault(LinkKeys.replicas(Side.RECEIVING), "")).size();
    HostPorts listen = HostPorts.parse(receivers.getOrDefault(LinkKeys.LISTEN, ""));
    if (listen.addresses().size() < count) {
      findings.put(
          LinkKeys.LISTEN,
          Finding.warning(
              "%s needs a port for each of its %s receivers, but %s is %s. Widen that range, and that of %1$s.%s"
                  .formatted(link.to(), count, LinkKeys.LISTEN, listen, LinkKeys.PLACES)));
    }
    List<HostPorts> places = places().stream().map(HostPorts::parse).toList();
    if (listen.addresses().stream()
        .limit(count)
        .allMatch(own ->
            places.stream()
                .anyMatch(each -> each.first() <= own.port() && own.port() <= each.last()))) {
      return;
    }
    // A host that is no worker is probably a load balancer, which has its own ports.
    boolean isDirect = places.stream().anyMatch(link.to()::namesWorker);
    findings.put(
        LinkKeys.PLACES,
        new Finding(
            isDirect ? Finding.Level.WARNING : Finding.Level.UNKNOWN,
            "%s: %s is %s, but the senders connect to other ports. Give it and %1$s.%s the same ports, or set only one of them, unless the ports are mapped"
                .formatted(link.to(), LinkKeys.LISTEN, listen, LinkKeys.PLACES)));
  }

  private List<String> places() {
    return items(senders.getOrDefault(LinkKeys.PLACES, ""));
  }

  private List<String> hosts() {
    return places().stream().map(each -> each.replaceFirst(":[^:]*$", "")).toList();
  }

  private String listen() {
    return receivers.getOrDefault(LinkKeys.LISTEN, "");
  }

  /**
   * Both ends then have the addresses of the pair file, but the receivers listen on other ports.
   */
  private boolean mayMapPorts() {
    return findings.containsKey(LinkKeys.PLACES)
        && places().equals(items(receivers.getOrDefault(LinkKeys.PLACES, "")));
  }

  private boolean movesListenersByDefault(LinkEndsCheck old) {
    return !link.isSetInFile(RECEIVER, LinkKeys.LISTEN)
        && places().equals(old.places())
        && !listen().equals(old.listen())
        && !findings.containsKey(LinkKeys.PLACES);
  }
}
