/**
 * The model of a pair file. A {@link Pair} has two {@link PairSide}s, each with an etcd cluster and
 * a {@link ConnectCluster}. A {@link PairLink} is one direction between them, and generates the
 * settings of the connector for each {@link ConnectorRole}. {@link Secrets} resolves and hides
 * passwords.
 */
package io.picsou.standby.pair.model;
