package io.picsou.transport.internal.address;

import io.picsou.transport.settings.HostPort;
import java.util.ArrayList;
import java.util.List;

/**
 * Iterates over the addresses at which a peer may be. Each round tries every address once, starting
 * with the one at which the peer was last found. Only the driver thread may use it.
 */
public final class AddressRotation {
  private final List<HostPort> remaining = new ArrayList<>();
  private HostPort current;
  private HostPort lastFound;

  /** Starts a round. */
  public void begin(List<HostPort> addresses) {
    remaining.clear();
    remaining.addAll(addresses);
    if (remaining.remove(lastFound)) {
      remaining.add(0, lastFound);
    }
  }

  /** Returns the next address to try, or null if the round is over. */
  public HostPort next() {
    current = remaining.isEmpty() ? null : remaining.remove(0);
    return current;
  }

  /**
   * Ends the round, because the peer is at the address that {@link #next} returned last. Returns
   * that address, or null if there was none.
   */
  public HostPort found() {
    lastFound = current;
    remaining.clear();
    return lastFound;
  }

  /**
   * Skips the remaining ports of the current host. Call this if the host does not respond at all.
   */
  public void skipCurrentHost() {
    remaining.removeIf(each -> each.host().equals(current.host()));
  }

  public boolean isOver() {
    return remaining.isEmpty();
  }
}
