package io.picsou.common.connect;

import java.util.Map;

/** A task at one end of a link. */
public interface LinkTask {
  /**
   * Returns whether the link makes progress that the task's records do not show yet. Any thread may
   * call this.
   */
  boolean isProgressing();

  /**
   * Returns a sender's last acknowledged entry, which may be in the middle of a record. Any thread
   * may call this.
   */
  default long acknowledged() {
    return 0;
  }

  /**
   * Lets a sender declare that its log ends with the confirmed records, or withdraw that. Call it
   * regularly, from any thread.
   */
  default void declareEnd(boolean hasEnded) {}

  /**
   * Returns why the copies are not known to be complete, or null if they are. A sender knows that
   * of the connected receivers, and a receiver of its own copy. Any thread may call this.
   */
  String unconfirmedEnd();

  /**
   * Gives a sender the fingerprint of its log before the first {@code put}, because an idle topic
   * has no record to carry it.
   */
  default void identifyLog(String fingerprint) {}

  /** Does the same for the running checksum of the entries before the first record. */
  default void continueChecksum(String checksum) {}

  /** Tells a sender, before the first {@code put}, that it cannot read confirmed records again. */
  default void forgoReadingAgain() {}

  /**
   * Tells a receiver which log it has delivered before its start. Call this before the task starts.
   *
   * @param settings those of the task that writes the copy
   */
  default void continueCopy(CopyConnector copy, Map<String, String> settings) {}

  /** Tells a receiver that a sink of its topic has failed. Any thread may call this. */
  default void onSinkFailure() {}

  /** Returns why a sender's acknowledgments do not count, or null. Any thread may call this. */
  default String logRefusal() {
    return null;
  }
}
