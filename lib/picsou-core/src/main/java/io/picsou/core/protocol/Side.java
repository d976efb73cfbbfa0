package io.picsou.core.protocol;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;

/** The two ends of a link. */
public enum Side {
  SENDING,
  RECEIVING;

  /** Returns the cluster at this end of a link. */
  public Cluster of(Link link) {
    return this == SENDING ? link.sending() : link.receiving();
  }
}
