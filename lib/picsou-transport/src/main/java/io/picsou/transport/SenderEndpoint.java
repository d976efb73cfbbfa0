package io.picsou.transport;

import io.picsou.core.cluster.Link;
import io.picsou.core.protocol.SenderProtocol;
import io.picsou.transport.metrics.Figures;
import java.util.List;

/**
 * One replica's sending end of a link.
 *
 * @deprecated Use {@link io.picsou.transport.endpoint.SenderEndpoint}, and its {@code metrics}
 *     instead of {@code figures}.
 */
@Deprecated
public final class SenderEndpoint extends io.picsou.transport.endpoint.SenderEndpoint {
  private SenderEndpoint(Link link, int replica, EndpointOptions options, long after) {
    super(link, replica, options, after);
  }

  private SenderEndpoint(Link link, int replica, EndpointOptions options, SenderProtocol core) {
    super(link, replica, options, core);
  }

  /** Opens the sending end. */
  public static SenderEndpoint open(Link link, int replica, EndpointOptions options, long after) {
    return new SenderEndpoint(link, replica, options, after);
  }

  /** Opens the sending end with the caller's protocol core. */
  public static SenderEndpoint open(
      Link link, int replica, EndpointOptions options, SenderProtocol core) {
    return new SenderEndpoint(link, replica, options, core);
  }

  /** Returns the same metrics as {@link #metrics}. */
  public List<Figures> figures() {
    return metrics().stream()
        .map(each -> new Figures(each.type(), each.tags(), each.suppliers()))
        .toList();
  }
}
