package io.picsou.cli.connect.check;

import static io.picsou.cli.connect.pair.ConnectorRole.PICSOU_SINK;
import static io.picsou.cli.connect.pair.ConnectorRole.PICSOU_SOURCE;

import io.picsou.cli.connect.pair.ConnectMirror;
import io.picsou.cli.connect.pair.ConnectorRole;
import io.picsou.cli.connect.pair.Side;
import io.picsou.transport.internal.handshake.LinkTls;
import io.picsou.transport.settings.HostPorts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Checks that the senders and receivers of a running link still fit together after a change. The
 * workers validate each connector alone, so they accept settings with which the link stalls.
 * Settings that do not change are not checked.
 *
 * @param before the registered settings of the connectors
 * @param after their new settings
 */
public record LinkEndsCheck(
    ConnectMirror link,
    Map<ConnectorRole, Map<String, String>> before,
    Map<ConnectorRole, Map<String, String>> after) {

  /**
   * The settings of a pair file that the handshake compares, and that a running link can change.
   */
  private static final List<String> SHARED =
      List.of(
          "picsou.stripe",
          "picsou.stripe.bytes",
          "picsou.phi",
          "picsou.sending.epoch",
          "picsou.sending.u",
          "picsou.sending.r",
          "picsou.receiving.epoch",
          "picsou.receiving.u",
          "picsou.receiving.r");

  private static final String SEND_WINDOW = "picsou.send.window.bytes";
  private static final String RECEIVE_WINDOW = "picsou.receive.window.bytes";

  /** Returns each problem with its remedy, in whole sentences. */
  public List<String> problems() {
    List<String> problems = new ArrayList<>();
    for (String key : SHARED) {
      if (changes(key) && !value(PICSOU_SINK, key).equals(value(PICSOU_SOURCE, key))) {
        problems.add(
            "%s must be the same at both ends of the link. Set it without the name of a side."
                .formatted(key));
      }
    }
    if (hasTlsAtOneEnd(after) && !hasTlsAtOneEnd(before)) {
      problems.add("Only one end of the link would use TLS. Configure it for both sides.");
    }
    try {
      checkWindows(problems);
      checkPorts(problems);
    } catch (IllegalArgumentException e) {
      // The value is malformed or refers to a config provider. The workers validate it.
    }
    return problems;
  }

  private static boolean hasTlsAtOneEnd(Map<ConnectorRole, Map<String, String>> settings) {
    return LinkTls.isOn(settings.get(PICSOU_SINK)::get)
        != LinkTls.isOn(settings.get(PICSOU_SOURCE)::get);
  }

  private void checkWindows(List<String> problems) {
    if ((changes(SEND_WINDOW) || changes(RECEIVE_WINDOW))
        && Long.parseLong(value(PICSOU_SINK, SEND_WINDOW))
            > Long.parseLong(value(PICSOU_SOURCE, RECEIVE_WINDOW)) / 2) {
      problems.add(
          "%s of %s must be at least twice %s of %s. Raise it."
              .formatted(RECEIVE_WINDOW, link.to().name(), SEND_WINDOW, link.from().name()));
    }
  }

  /** Connect may run all receivers on one worker. */
  private void checkPorts(List<String> problems) {
    if (!changes(ConnectMirror.LISTEN) && !changes("picsou.receiving.replicas")) {
      return;
    }
    String side = link.to().name();
    int receivers = link.to().replicas();
    HostPorts listen = HostPorts.parse(value(PICSOU_SOURCE, ConnectMirror.LISTEN));
    int lastNeeded = listen.first() + receivers - 1;
    if (listen.last() < lastNeeded) {
      problems.add(
          "%s needs a port for each of its %d receivers, but %s is %s. Widen that range, and that of %s.%s."
              .formatted(
                  side, receivers, ConnectMirror.LISTEN, listen, side, Side.RECEIVER_ADDRESSES));
      return;
    }
    // Senders that have connected to the receivers' own ports are behind no port mapping.
    HostPorts old =
        HostPorts.parse(before.get(PICSOU_SOURCE).getOrDefault(ConnectMirror.LISTEN, ""));
    List<HostPorts> places =
        Side.items(value(PICSOU_SINK, Side.RECEIVER_ADDRESSES)).stream()
            .map(HostPorts::parse)
            .toList();
    if (!changes(Side.RECEIVER_ADDRESSES)
        && places.stream()
            .allMatch(each -> each.first() == old.first() && each.last() == old.last())
        && (listen.first() < old.first() || lastNeeded > old.last())) {
      problems.add(
          "The receivers of %s would listen on %s, where the senders do not look. Change %s.%s too."
              .formatted(side, listen, side, Side.RECEIVER_ADDRESSES));
    }
  }

  private String value(ConnectorRole role, String key) {
    return role.effectiveValue(after.get(role), key);
  }

  private boolean changes(String key) {
    return List.of(PICSOU_SINK, PICSOU_SOURCE).stream()
        .anyMatch(role -> !role.effectiveValue(before.get(role), key).equals(value(role, key)));
  }
}
