package io.picsou.transport;

import io.picsou.core.cluster.Link;
import io.picsou.core.protocol.ReceiverProtocol;
import io.picsou.transport.metrics.Figures;
import java.util.List;

/**
 * One replica's receiving end of a link.
 *
 * @deprecated Use {@link io.picsou.transport.endpoint.ReceiverEndpoint}, and its {@code metrics}
 *     instead of {@code figures}.
 */
@Deprecated
public final class ReceiverEndpoint extends io.picsou.transport.endpoint.ReceiverEndpoint {
  private ReceiverEndpoint(Link link, int replica, EndpointOptions options, long delivered) {
    super(link, replica, options, delivered);
  }

  private ReceiverEndpoint(Link link, int replica, EndpointOptions options, ReceiverProtocol core) {
    super(link, replica, options, core);
  }

  /** Opens the receiving end. */
  public static ReceiverEndpoint open(
      Link link, int replica, EndpointOptions options, long delivered) {
    return new ReceiverEndpoint(link, replica, options, delivered);
  }

  /** Opens the receiving end with the caller's protocol core. */
  public static ReceiverEndpoint open(
      Link link, int replica, EndpointOptions options, ReceiverProtocol core) {
    return new ReceiverEndpoint(link, replica, options, core);
  }

  /** Returns the same metrics as {@link #metrics}. */
  public List<Figures> figures() {
    return metrics().stream()
        .map(each -> new Figures(each.type(), each.tags(), each.suppliers()))
        .toList();
  }
}
