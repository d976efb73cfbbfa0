/**
 * Tests of the built plugins and the command with real Kafka, Connect and etcd servers, and checks
 * of the architecture, the public API and the docs.
 *
 * <p>Tests of faults and failover run the servers in containers, through {@link
 * io.picsou.testcontainers} and {@link io.picsou.it.fixtures.ContainerFixture}. Tests that need
 * several workers per side, another Kafka version or special JVM options run them as processes of
 * {@link io.picsou.testkit}: see {@link io.picsou.it.fixtures.KafkaProcess} and {@link
 * io.picsou.it.fixtures.ConnectProcess}.
 */
package io.picsou.it;
