package io.picsou.standby.promotion;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** A part of a promotion that the operator may leave out, by the option {@code --skip}. */
public enum Skip {
  /** Applying the entries that are still in Kafka, which needs the workers. */
  DRAIN(
      "Entries that are still in Kafka are then lost. Unless the standby was bumped, also restart all clients that watch or cache revisions."),
  /** Checking that the source is no standby itself. The promotion still does all of its work. */
  CHAIN(
      "If the source is the primary, nothing is lost. Otherwise delete old locks and sessions yourself, and restart all clients that watch or cache revisions."),
  /** Restoring the creation order of leased keys. */
  ORDER("Locks and elections may then change their order."),
  /** Attaching keys to leases. */
  LEASES(
      "Keys that had a lease then never expire, so delete old locks and sessions yourself, and restart all clients that cache mod revisions."),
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

  /** Returns the sentences that offer this part in a message. */
  String advice() {
    return advice(List.of(this));
  }

  static String advice(List<Skip> skips) {
    return "To promote anyway, add --skip %s. %s"
        .formatted(
            skips.stream().map(Skip::toString).collect(Collectors.joining(",")),
            skips.stream().map(each -> each.consequence).collect(Collectors.joining(" ")));
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
