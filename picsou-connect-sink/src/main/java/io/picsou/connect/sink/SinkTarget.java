package io.picsou.connect.sink;

import io.picsou.core.entry.Frame;
import io.picsou.log.LockedLogException;
import io.picsou.rsm.EntryApplier;
import io.picsou.rsm.RsmException;
import java.util.Optional;

/** What an {@link ApplierSinkTask} writes to. It outlives the appliers that it opens. */
interface SinkTarget {
  /**
   * Opens an applier. It must not wait for a server to respond.
   *
   * @param rsm the ID of the state machine that the entries come from. It is empty while the ID is
   *     unknown, and no entries are applied during that time
   */
  EntryApplier open(String rsm) throws InterruptedException;

  /** Called after each batch that the task has processed without a failure. */
  default void afterBatch() throws InterruptedException {}

  /** Called when the task has closed the applier because of a failure, and will open another. */
  default void onClosed(RuntimeException failure) {}

  /** Returns the remedy if a failure is a stall that ends with its cause. */
  default Optional<String> remedyWhileWaiting(RsmException failure) {
    return failure instanceof LockedLogException
        ? Optional.of("The task waits for the lock. If a frozen worker holds it, kill that worker.")
        : Optional.empty();
  }

  /** Returns what an operator must know although the target accepts entries, or null. */
  default String problem() {
    return null;
  }

  /**
   * Returns whether the target compares entries that it has already. It then gets every record, and
   * none is committed before it has.
   */
  default boolean comparesRepeats() {
    return false;
  }

  /** Returns whether other replicas may apply the same log to the target. */
  default boolean isShared() {
    return false;
  }

  /** Makes the applier's {@code applied} include what other replicas have applied. */
  default void refresh() throws InterruptedException {}

  /** Returns whether entries of a snapshot show that even a complete copy should join it. */
  default boolean showsReadySnapshot(Frame entries) {
    return true;
  }

  /** Returns whether the target has a state that its source once had. */
  default boolean hasCompleteCopy() throws InterruptedException {
    return false;
  }

  /** Called with each batch while neither another replica nor a snapshot ends a gap. */
  default void onLastingGap() throws InterruptedException {}
}
