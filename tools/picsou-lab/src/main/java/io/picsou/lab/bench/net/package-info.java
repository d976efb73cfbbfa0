/**
 * Networks with limited bandwidth and added delay, for real processes on one Linux machine
 * (docs/benchmark-method.md).
 *
 * <p>A {@link io.picsou.lab.bench.net.ShapedNetwork} creates one {@code Namespace} for each host of
 * a {@link io.picsou.lab.bench.net.NetworkShape}. {@code TrafficLimits} sets the bandwidth, and
 * {@code RegionLink} adds the delay, with netem or with a {@code DelayLine}. {@link
 * io.picsou.lab.bench.net.NetworkMeter} checks the result with a {@code Probe} on each host. A
 * command that must itself reach servers on the network runs in a {@link
 * io.picsou.lab.bench.net.ControlNamespace}.
 */
package io.picsou.lab.bench.net;
