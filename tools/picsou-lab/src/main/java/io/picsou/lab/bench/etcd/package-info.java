/**
 * The benchmarks' etcd clients. {@link io.picsou.lab.bench.etcd.EtcdLoad} writes the updates of an
 * {@link io.picsou.lab.bench.etcd.UpdateGenerator} to a cluster, and {@link
 * io.picsou.lab.bench.etcd.KeyScanner} compares two clusters after a run. {@link
 * io.picsou.lab.bench.etcd.TimedWrites} uses both to measure the age of a copy.
 */
package io.picsou.lab.bench.etcd;
