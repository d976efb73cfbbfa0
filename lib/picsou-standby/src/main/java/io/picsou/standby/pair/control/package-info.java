/**
 * {@code picsou connect}: manages the four connectors that replicate one etcd cluster to another.
 *
 * <p>A command reads the pair file, and opens a {@link PairSession} to the etcd clusters and
 * workers of both sides. The executor of the package {@code failover} decides which steps are
 * needed. It runs those that concern connectors through {@link ConnectorReplication}, with a {@link
 * LinkObserver}, a {@link Deployment} and a {@link LinkHealth}. {@link FileDeployment} writes
 * files, and {@link RestDeployment} turns the steps into goals. The {@link Reconciler} reaches a
 * goal with the actions of the pure planner in the package {@code planner}, and calls the workers
 * through {@link PairWorkers}. {@link PairConnectors} protects the connectors of other pairs, and
 * {@link ConnectorDrain} applies what is left in the topics after the primary is lost.
 *
 * <p>{@link LinkUpdate} compares a registered link with the pair file. It refuses the differences,
 * applies them in place, or leaves them to a {@link LinkRepair}, which moves the link to new
 * topics.
 *
 * <p>The commands keep no state of their own. They observe etcd and the workers each time, so an
 * interrupted command can be repeated.
 */
package io.picsou.standby.pair.control;
