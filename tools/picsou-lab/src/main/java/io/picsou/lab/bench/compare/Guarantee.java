package io.picsou.lab.bench.compare;

/** The delivery guarantee of a system (docs/protocol.md, section 11). */
public enum Guarantee {
  /** Every correct receiver gets every entry, once and in order. */
  EVERYTHING,
  /** Each entry is sent to one receiver, in order, and may be lost. */
  SHARE,
  /** There are no entries, only opaque bytes, so nothing is verified. */
  NOTHING
}
