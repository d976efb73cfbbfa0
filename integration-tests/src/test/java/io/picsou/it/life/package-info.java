/**
 * The life-cycle test of a pair. Each site has three etcd members with logins, a broker and a
 * worker.
 *
 * <p>{@link LifeCycle} takes the {@link Step}s of a {@link Plan} on a {@link Deployment}, while
 * {@link Clients} write. {@link Incidents} injects the faults. {@link Operations} and {@link
 * Runbook} act as an operator who does only what the manual says.
 *
 * <p>{@link StandbyMonitor}, {@link PromotionCheck} and {@link RescuedWrites} compare the clusters
 * with the clients' {@link History}. A refusal, a stop or an incomplete copy fails the test as a
 * lost write does, unless the plan has given it one of the {@link Causes}.
 */
package io.picsou.it.life;
