package io.picsou.core.protocol;

import io.picsou.core.cluster.Link;

/**
 * Which receivers must acknowledge an entry before a sender discards it (docs/protocol.md, section
 * 5). Each sender decides this on its own, so the replicas of a link need not agree.
 */
public enum AckQuorum {
  /** Receivers with a stake of u + 1, as in the paper. */
  STANDARD,

  /** Any one receiver. Its durable entries must survive it, as those in a replicated topic do. */
  ONE;

  /** Returns the stake of a QUACK. One receiver is never enough if any replica may be Byzantine. */
  public long stake(Link link) {
    return this == ONE && !link.toleratesByzantine() ? 1 : link.receiving().quackStake();
  }
}
