/**
 * Testcontainers for tests of applications that use a replicated log file or etcd.
 * docs/testcontainers.md has complete examples.
 *
 * <p>Each fixture starts the servers of two sides, and cuts and heals the network between them.
 * {@link io.picsou.testcontainers.FileLink} copies a text log with the connectors of the quick
 * start. The two subclasses of {@link io.picsou.testcontainers.EtcdSites} copy etcd, and differ in
 * how they start replication. {@link io.picsou.testcontainers.EtcdPair} runs {@code picsou connect}
 * in a {@link io.picsou.testcontainers.PicsouContainer}, and can therefore fail over. {@link
 * io.picsou.testcontainers.EtcdLink} registers the example connectors over the REST API, and needs
 * only the plugins.
 *
 * <p>The servers are {@link io.picsou.testcontainers.EtcdContainers}, {@link
 * io.picsou.testcontainers.BrokerContainer} and {@link io.picsou.testcontainers.ConnectContainer},
 * which also work on their own. Each etcd member and each worker runs in a {@link
 * io.picsou.testcontainers.RestartableContainer}, so a test can kill and restart it.
 */
package io.picsou.testcontainers;
