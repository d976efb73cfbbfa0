package io.picsou.it.life;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * One step of a {@link Plan}. Its text is the kind and the arguments, as in {@code
 * kill:primary:broker}.
 */
record Step(Step.Kind kind, List<String> arguments) {
  private static final String ROLE = ":(primary|standby)";
  private static final String SERVER = ROLE + ":(member|broker|worker)";
  private static final String NUMBER = ":[1-9][0-9]{0,5}";
  private static final String KILL_POINT = "(" + NUMBER + ")?";

  /** What a step does. A command with a {@link KillPoint} is killed there. */
  enum Kind {
    /** A server is killed. */
    KILL(SERVER),
    /** A server is suspended, and its connections stay open. */
    FREEZE(SERVER),
    /** The disk of an etcd member stalls, and its process keeps running. */
    STALL(ROLE),
    /** The line between the sites drops all data. */
    CUT(""),
    /** An etcd cluster has the alarm NOSPACE, and accepts only deletions. */
    FILL(ROLE),
    /** The faults above end, and the operator does nothing. */
    RECOVER(""),
    /** The link's topics at a site are deleted. */
    DELETE_TOPICS(ROLE),
    /** A site's broker and worker start again without any topics, offsets or connectors. */
    WIPE_KAFKA(ROLE),
    /** A worker that has lost its connectors overwrites their states with UNASSIGNED. */
    STALE_STATUS(ROLE),
    /** An etcd cluster compacts its whole history. */
    COMPACT(ROLE),
    /** The clients send this many requests at their usual pace. */
    WRITE(NUMBER),
    /** The primary gets this many revisions as fast as it can. */
    BURST(NUMBER),
    /**
     * The primary gets this many keys as fast as it can, each with a new lease that soon expires.
     */
    LEASES(NUMBER),
    /**
     * The primary gets 3 MB of keys that never change, so that later steps meet unfinished
     * snapshots.
     */
    BALLAST(""),
    /** The whole site of the primary is killed or suspended, or only its etcd cluster is killed. */
    LOSE(":(killed|frozen|etcd)"),
    /** Automation rebuilds the primary's site without its data, but with the saved connectors. */
    REBUILD(""),
    /** The primary is restored from a backup that lacks the last keys, or all keys. */
    RESTORE(":(recent|empty)"),
    /** The operator runs {@code start}. */
    START(KILL_POINT),
    /** The operator runs {@code stop}. */
    STOP(""),
    /** The operator runs {@code status}. */
    STATUS(""),
    /** The operator changes a setting that needs new topics. */
    HAND_OVER(KILL_POINT),
    /** The operator replaces an etcd member with one at another address. */
    REPLACE_MEMBER(ROLE),
    /** The operator bumps the standby above the primary. */
    BUMP(""),
    /** The operator makes a planned switch. */
    SWITCH(KILL_POINT),
    /** The operator promotes the standby of a lost, rebuilt or restored primary. */
    PROMOTE(KILL_POINT),
    /** The old primary returns, and {@code start --replace} makes it the standby. */
    FAIL_BACK(KILL_POINT),
    /** The old primary returns, and a repeated {@code failover --lost} makes it the standby. */
    REPEAT_PROMOTION(""),
    /** The operator keeps the data of a rebuilt or restored primary, and overwrites the standby. */
    OVERWRITE(""),
    /** All faults end, the operator does what the manual requires, and the sites must be equal. */
    HEAL("");

    private final String syntax;

    Kind(String syntax) {
      this.syntax = syntax;
    }

    private String word() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  static Step parse(String text) {
    for (Kind kind : Kind.values()) {
      if (text.matches(kind.word() + kind.syntax)) {
        return new Step(kind, Stream.of(text.split(":")).skip(1).toList());
      }
    }
    throw new IllegalArgumentException("'" + text + "' is not a step. Step.Kind lists the steps.");
  }

  <E extends Enum<E>> E argument(int index, Class<E> type) {
    return Enum.valueOf(type, arguments.get(index).toUpperCase(Locale.ROOT));
  }

  int number() {
    return Integer.parseInt(arguments.get(0));
  }

  KillPoint killPoint() {
    return arguments.isEmpty() ? KillPoint.NONE : new KillPoint(number());
  }

  @Override
  public String toString() {
    return kind.word() + (arguments.isEmpty() ? "" : ":" + String.join(":", arguments));
  }
}
