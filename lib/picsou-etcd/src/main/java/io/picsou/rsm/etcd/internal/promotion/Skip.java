package io.picsou.rsm.etcd.internal.promotion;

import java.util.Locale;

/** A part of a promotion that the operator may leave out, by the option {@code --skip}. */
public enum Skip {
  /** Restoring the creation order of leased keys. */
  ORDER("Locks and elections may then change their order."),
  /** Raising the revision. */
  REVISION("Then restart all clients that watch or cache revisions."),
  /** Writing the keys again after the revision is raised. */
  REWRITE("Then restart all clients that cache mod revisions."),
  /** Compacting the history. */
  COMPACTION("Then compact as root before clients connect, or restart all clients that watch."),
  /** Checking that the promotion fits into the quota. */
  QUOTA("If the standby fills up, the promotion stops until you have raised the quota."),
  /** Comparing the keys with those at the fence. */
  VERIFICATION("That accepts the keys as they are now.");

  private final String consequence;

  Skip(String consequence) {
    this.consequence = consequence;
  }

  /** Returns the sentences that offer this option in a message. */
  String advice() {
    return "To promote anyway, add --skip %s. %s".formatted(this, consequence);
  }

  String consequence() {
    return consequence;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
