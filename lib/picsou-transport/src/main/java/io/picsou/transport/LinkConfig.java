package io.picsou.transport;

import io.picsou.core.protocol.Side;
import org.apache.kafka.common.config.AbstractConfig;

/**
 * The settings of a link.
 *
 * @deprecated Use {@link io.picsou.transport.endpoint.LinkConfig}.
 */
@Deprecated
public final class LinkConfig extends io.picsou.transport.endpoint.LinkConfig {
  /** Reads and validates the settings. */
  public LinkConfig(AbstractConfig config, Side side) {
    super(config, side);
  }
}
