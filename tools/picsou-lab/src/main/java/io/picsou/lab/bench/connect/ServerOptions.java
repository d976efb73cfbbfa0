package io.picsou.lab.bench.connect;

import java.util.List;

/**
 * How the brokers and workers of all systems are set up.
 *
 * @param rebalanceDelayMillis the workers' {@code scheduled.rebalance.max.delay.ms}
 * @param java JVM options that replace the defaults, unless there are none
 */
public record ServerOptions(boolean exactlyOnce, int rebalanceDelayMillis, List<String> java) {}
