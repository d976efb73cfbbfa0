/**
 * The senders and receivers of a comparison, which run in child processes.
 *
 * <p>A {@link io.picsou.lab.bench.replica.ReplicaHost} opens one {@link
 * io.picsou.lab.bench.replica.BenchReplica} for each {@link io.picsou.lab.bench.replica.RolePlan}
 * that its parent sends. Every sender reads from a {@code PacedSource}, and every receiver writes
 * to an {@link io.picsou.lab.bench.replica.EntrySink}, so the systems differ only in what lies
 * between them. Plans, samples and reports are records that are exchanged as JSON.
 */
package io.picsou.lab.bench.replica;
