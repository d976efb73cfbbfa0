package io.picsou.lab.demo;

import java.nio.file.Path;
import java.time.Duration;

/**
 * The parameters of the demo.
 *
 * @param command the main class of {@code picsou}, which every replica runs
 * @param directory the working directory, which must exist and be empty
 * @param entries the number of entries to commit on A
 * @param seed the seed for the entries' sizes and contents
 * @param limit the timeout of the whole demo
 * @param liar whether a replica of A is Byzantine and forges entries, instead of being killed
 */
public record DemoOptions(
    Class<?> command, Path directory, long entries, long seed, Duration limit, boolean liar) {
  /** Returns the smallest cluster size that tolerates one crashed or one Byzantine replica. */
  int replicas() {
    return liar ? 4 : 3;
  }

  /** The Byzantine replica of A. */
  static final int BYZANTINE_REPLICA = 3;

  /** The Byzantine replica starts forging after this fraction of the entries. */
  static final double FORGED_FROM = 0.25;

  /** The replicas to kill. Any would do, because the protocol has no leader. */
  static final int KILLED_SENDER = 2;

  static final int KILLED_RECEIVER = 1;

  /** One replica is killed on each side. */
  static final int KILLS = 2;

  /** This fraction of the entries is committed slowly, while the replicas' JVMs warm up. */
  static final double WARM = 0.05;

  /** Copies are counted for the entries between {@link #WARM} and this fraction. */
  static final double COUNTED = 0.25;

  /** The replicas are killed when these fractions of the entries are committed. */
  static final double SENDER_KILLED_AT = 0.45;

  static final double RECEIVER_KILLED_AT = 0.6;
}
