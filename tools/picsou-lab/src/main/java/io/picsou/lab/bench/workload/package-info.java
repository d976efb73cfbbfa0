/**
 * The data that the benchmarks replicate: random bytes, or a recorded Kubernetes history.
 *
 * <p>{@link io.picsou.lab.bench.workload.EtcdLoad} writes the updates of an {@link
 * io.picsou.lab.bench.workload.UpdateGenerator} to a cluster, and {@link
 * io.picsou.lab.bench.workload.KeyScanner} compares two clusters after a run. {@link
 * io.picsou.lab.bench.workload.TimedWrites} uses both to measure the age of a copy.
 */
package io.picsou.lab.bench.workload;
