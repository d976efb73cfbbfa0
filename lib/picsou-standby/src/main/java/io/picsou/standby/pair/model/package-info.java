/**
 * The model of a pair file. A {@link Pair} has two {@link PairSide}s, each with an etcd cluster and
 * a {@link ConnectCluster}. A {@link PairLink} is one direction between them, and generates the
 * settings of the connector for each {@link ConnectorRole}. {@link Secrets} resolves and hides
 * passwords.
 *
 * <p>{@link Manifests} reads and writes the connectors of one side as files that Strimzi or a
 * pipeline deploys, in a {@link ManifestFormat}.
 *
 * <p>While a command waits, it runs requests in the {@link Background}, and writes its {@link
 * ProgressOutput}.
 */
package io.picsou.standby.pair.model;
