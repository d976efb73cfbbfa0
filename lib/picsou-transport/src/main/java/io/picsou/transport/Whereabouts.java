package io.picsou.transport;

import io.picsou.transport.settings.HostPort;
import java.util.List;

/**
 * Exists only because its nested type is public in released versions.
 *
 * @deprecated No public method accepts or returns its nested type.
 */
@Deprecated
interface Whereabouts {
  /**
   * Receives the addresses of a receiver.
   *
   * @deprecated No public method accepts or returns this type.
   */
  @Deprecated
  interface Result {
    void found(List<HostPort> addresses, long nowNanos);
  }
}
