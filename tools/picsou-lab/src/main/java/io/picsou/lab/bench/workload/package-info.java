/** The data that the benchmarks replicate: random bytes, or a recorded Kubernetes history. */
package io.picsou.lab.bench.workload;
