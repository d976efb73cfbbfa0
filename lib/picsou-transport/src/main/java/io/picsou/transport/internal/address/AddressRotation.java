package io.picsou.transport.internal.address;

import io.picsou.transport.settings.HostPort;
import java.util.ArrayList;
import java.util.List;

/**
 * The addresses at which a peer is looked for, one after the other. A round starts where the peer
 * was last. Driver thread only.
 */
public final class AddressRotation {
  private final List<HostPort> left = new ArrayList<>();
  private HostPort current;
  private HostPort last;

  /** Starts a round. */
  public void begin(List<HostPort> addresses) {
    left.clear();
    left.addAll(addresses);
    if (left.remove(last)) {
      left.add(0, last);
    }
  }

  /** The next address to try; null if the round is over. */
  public HostPort next() {
    current = left.isEmpty() ? null : left.remove(0);
    return current;
  }

  /** The peer is at the address that {@link #next} gave. Returns it; null if there was none. */
  public HostPort found() {
    last = current;
    left.clear();
    return last;
  }

  /** The host of the last address does not answer at all: its other ports would not, either. */
  public void hostIsSilent() {
    left.removeIf(each -> each.host().equals(current.host()));
  }

  public boolean isOver() {
    return left.isEmpty();
  }
}
