/**
 * Real etcd clusters for benchmarks. {@link io.picsou.bench.etcd.LocalEtcd} starts a cluster,
 * {@link io.picsou.bench.etcd.EtcdLoad} writes the updates of an {@link
 * io.picsou.bench.etcd.UpdateGenerator} to it, and {@link io.picsou.bench.etcd.KeyScanner} compares
 * two clusters after a run.
 */
package io.picsou.bench.etcd;
