package io.picsou.lab.bench.replica;

import java.util.List;

/**
 * A process's response to the command {@code sample}.
 *
 * @param nanos the time of the sample as {@link System#nanoTime}, which all processes of a machine
 *     share
 * @param cpuNanos the CPU time of the process so far
 * @param compileNanos the CPU time of its JIT compilers so far
 * @param peakBytes its peak resident memory so far
 * @param roles the samples of its replicas, in the order of the plan
 */
public record HostSample(
    long nanos, long cpuNanos, long compileNanos, long peakBytes, List<ReplicaSample> roles) {}
