/**
 * Testcontainers for tests of applications that use a replicated etcd. docs/testcontainers.md has a
 * complete example.
 *
 * <p>{@link io.picsou.testcontainers.EtcdSites} starts the servers of two sides, and cuts and heals
 * the network between them. Its two subclasses differ in how they start replication. {@link
 * io.picsou.testcontainers.EtcdPair} runs {@code picsou connect} in a {@link
 * io.picsou.testcontainers.PicsouContainer}, and can therefore fail over. {@link
 * io.picsou.testcontainers.EtcdLink} registers the example connectors over the REST API, and needs
 * only the plugins.
 *
 * <p>The servers are {@link io.picsou.testcontainers.EtcdContainers} and {@link
 * io.picsou.testcontainers.ConnectContainer}, which also work on their own. Each server runs in a
 * {@link io.picsou.testcontainers.RestartableContainer}, so a test can kill and restart it.
 */
package io.picsou.testcontainers;
