package io.picsou.core.protocol;

/** What the senders of a {@link Dispute} disagree on. */
public enum DisputeKind {
  /** Too few of them agree on the next entry. */
  ENTRY,
  /** Their fingerprints differ within the entries up to the given one. */
  FINGERPRINT,
  /** They agree with each other, but contradict a digest that was agreed before. */
  REPLACEMENT
}
