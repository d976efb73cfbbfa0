package io.picsou.cli.demo;

import java.nio.file.Path;
import java.time.Duration;

/**
 * What the demo shows.
 *
 * @param command the main class of {@code picsou}, which every replica runs
 * @param directory where it works; exists and is empty
 * @param entries how many entries are committed on A
 * @param seed of the entries' sizes and contents
 * @param limit how long it may take
 * @param liar whether a replica of A forges entries instead of being killed
 */
public record DemoOptions(
    Class<?> command, Path directory, long entries, long seed, Duration limit, boolean liar) {
  /** Replicas of each cluster, the fewest that bear the loss, or the lies, of one. */
  int replicas() {
    return liar ? 4 : 3;
  }

  /** Which replica of A lies. */
  static final int LIAR = 3;

  /** The liar begins behind this part of the entries. */
  static final double FORGED_FROM = 0.25;

  /** The replica that is killed is not the first of its cluster: nothing hangs on a leader. */
  static final int KILLED_SENDER = 2;

  static final int KILLED_RECEIVER = 1;

  /** One on either side. */
  static final int KILLS = 2;

  /** This part of the entries is committed gently, while the replicas' virtual machines warm up. */
  static final double WARM = 0.05;

  /** The copies of the entries between {@link #WARM} and this part are counted. */
  static final double COUNTED = 0.25;

  /** At these parts of the stream, delivered everywhere, replicas are killed. */
  static final double SENDER_KILLED_AT = 0.45;

  static final double RECEIVER_KILLED_AT = 0.6;
}
