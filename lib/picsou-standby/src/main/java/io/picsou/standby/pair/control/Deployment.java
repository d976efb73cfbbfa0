package io.picsou.standby.pair.control;

import io.picsou.standby.failover.Replication.Position;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.planner.Request;
import io.picsou.standby.planner.Step;
import java.util.List;

/** Gets the connectors that a plan needs to the workers. */
interface Deployment {
  /**
   * Throws if a plan needs a change of the connectors that is unsafe or impossible. It changes
   * nothing.
   */
  void check(Request request, List<Step> steps) throws InterruptedException;

  /**
   * Prints what {@link #start} or {@link #resume} would change in the plan that was checked last.
   */
  void describe() throws InterruptedException;

  /** Ends the pair's links in both directions. */
  void remove() throws InterruptedException;

  /** Prepares the connectors of a new link. They must not run yet. */
  void create(PairLink link) throws InterruptedException;

  /** Starts that link, which the standby has now recorded. */
  void start(PairLink link, LinkHealth.Origin origin, Position applied) throws InterruptedException;

  /**
   * Applies the pair file to the observed link. Returns false if another command has changed it
   * since.
   */
  boolean resume(Position applied) throws InterruptedException;

  /** Waits until the workers have the connectors, if somebody else deploys them. */
  default void await() throws InterruptedException {}

  /** Returns whether a plan continues the observed link. */
  static boolean resumesLink(List<Step> steps) {
    return steps.contains(new Step.ResumeConnectors())
        && !steps.contains(new Step.CreateConnectors());
  }
}
