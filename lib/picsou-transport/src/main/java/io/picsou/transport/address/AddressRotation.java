package io.picsou.transport.address;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Iterates over the addresses at which a peer may be. Each round tries every address once, starting
 * with the one at which the peer was last found. Only the driver thread may use it.
 */
public final class AddressRotation {
  private final List<DialTarget> remaining = new ArrayList<>();

  /** The addresses that did not respond at all, the most recent one last. */
  private final Set<DialTarget> unresponsive = new LinkedHashSet<>();

  private DialTarget current;
  private DialTarget lastFound;
  private boolean lastFoundIsSilent;

  /** Starts a round. */
  public void begin(List<DialTarget> addresses) {
    remaining.clear();
    remaining.addAll(addresses);
    if (remaining.remove(lastFound)) {
      remaining.add(0, lastFound);
    }
    unresponsive.retainAll(addresses);
    remaining.removeAll(unresponsive);
    remaining.addAll(unresponsive);
    if (lastFoundIsSilent) {
      remaining.sort(Comparator.comparing(lastFound::hasHostOf));
    }
  }

  /** Tries the peer's last host after all others, until the peer is found again. */
  public void fellSilent() {
    lastFoundIsSilent = lastFound != null;
  }

  /** Returns the next address to try, or null if the round is over. */
  public DialTarget next() {
    current = remaining.isEmpty() ? null : remaining.remove(0);
    return current;
  }

  /**
   * Ends the round, because the peer is at the address that {@link #next} returned last. Returns
   * that address, or null if there was none.
   */
  public DialTarget found() {
    lastFound = current;
    lastFoundIsSilent = false;
    unresponsive.remove(current);
    remaining.clear();
    return lastFound;
  }

  /**
   * Skips the remaining ports of the current host. Call this if the host does not respond at all.
   * Later rounds try the current address last, because behind NAT the other ports of a host may
   * lead to other machines.
   */
  public void skipCurrentHost() {
    remaining.removeIf(current::hasHostOf);
    unresponsive.remove(current);
    unresponsive.add(current);
  }

  public boolean isOver() {
    return remaining.isEmpty();
  }
}
