/**
 * {@code picsou shim}: runs the Kafka baseline. The subcommands for the producer and the consumer
 * share {@link ShimSettings} for their configuration, and {@link ShimRun} for stopping and
 * reporting. {@link ShimBrokersCommand} starts a local Kafka cluster for them.
 */
package io.picsou.cli.shim;
