/**
 * Decides what a command may do to a pair of clusters. {@link io.picsou.standby.planner.Planner} is
 * a pure function from an {@link io.picsou.standby.planner.Observation} and a {@link
 * io.picsou.standby.planner.Request} to a {@link io.picsou.standby.planner.Plan}: either steps or a
 * refusal. It has no clock, I/O or randomness, so {@code PlannerModelTest} can explore it
 * exhaustively, and {@code RandomWalkModelTest} can run long histories of three clusters.
 *
 * <p>Every prefix of a plan leaves a state from which the same request can be planned again. That
 * is how an interrupted command resumes.
 */
package io.picsou.standby.planner;
