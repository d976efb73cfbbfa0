package io.picsou.transport;

import io.picsou.common.HostPorts;
import io.picsou.core.proof.SigningCluster;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.strategy.Strategy;
import java.util.List;

/**
 * The settings of one endpoint.
 *
 * @param link the settings of the protocol
 * @param strategy the protocol to run
 * @param batching how messages are batched
 * @param connection how connections are opened and monitored
 * @param listen the host:port that a receiver binds to, or empty for its address in the link. Set
 *     it behind NAT, or to bind all interfaces. With host:first-last, the receiver takes a free
 *     port of the range
 * @param tls the files with which connections are authenticated and encrypted, or null for
 *     plaintext
 * @param signers the keys, by epoch, with which a receiver verifies commit proofs; empty if entries
 *     have no proofs
 * @param places the endpoints at which to look for receivers that have no fixed address
 * @param localPlaces the endpoints at which a receiver looks for the other receivers; if empty, it
 *     uses the same addresses as the senders
 */
public record EndpointOptions(
    LinkOptions link,
    Strategy strategy,
    BatchOptions batching,
    ConnectionOptions connection,
    String listen,
    TlsFiles tls,
    List<SigningCluster> signers,
    List<HostPorts> places,
    List<HostPorts> localPlaces) {
  public EndpointOptions {
    signers = List.copyOf(signers);
    places = List.copyOf(places);
    localPlaces = List.copyOf(localPlaces);
  }

  /** Returns the defaults. */
  public static EndpointOptions defaults() {
    return new EndpointOptions(
        LinkOptions.defaults(),
        Strategy.PICSOU,
        BatchOptions.defaults(),
        ConnectionOptions.defaults(),
        "",
        null,
        List.of(),
        List.of(),
        List.of());
  }

  /** Returns a copy with other protocol settings. */
  public EndpointOptions withLink(LinkOptions other) {
    return new EndpointOptions(
        other, strategy, batching, connection, listen, tls, signers, places, localPlaces);
  }

  /** Returns a copy with another protocol. */
  public EndpointOptions withStrategy(Strategy other) {
    return new EndpointOptions(
        link, other, batching, connection, listen, tls, signers, places, localPlaces);
  }

  /** Returns a copy with other batching settings. */
  public EndpointOptions withBatching(BatchOptions other) {
    return new EndpointOptions(
        link, strategy, other, connection, listen, tls, signers, places, localPlaces);
  }

  /** Returns a copy with other connection settings. */
  public EndpointOptions withConnection(ConnectionOptions other) {
    return new EndpointOptions(
        link, strategy, batching, other, listen, tls, signers, places, localPlaces);
  }

  /** Returns a copy with another address to bind to. */
  public EndpointOptions withListen(String other) {
    return new EndpointOptions(
        link, strategy, batching, connection, other, tls, signers, places, localPlaces);
  }

  /** Returns a copy with other TLS files. */
  public EndpointOptions withTls(TlsFiles other) {
    return new EndpointOptions(
        link, strategy, batching, connection, listen, other, signers, places, localPlaces);
  }

  /** Returns a copy with other public keys of the sending replicas. */
  public EndpointOptions withSigners(List<SigningCluster> other) {
    return new EndpointOptions(
        link, strategy, batching, connection, listen, tls, other, places, localPlaces);
  }

  /** Returns a copy with other endpoints at which to look for receivers. */
  public EndpointOptions withPlaces(List<HostPorts> other) {
    return new EndpointOptions(
        link, strategy, batching, connection, listen, tls, signers, other, localPlaces);
  }

  /** Returns a copy with other endpoints at which receivers look for each other. */
  public EndpointOptions withLocalPlaces(List<HostPorts> other) {
    return new EndpointOptions(
        link, strategy, batching, connection, listen, tls, signers, places, other);
  }
}
