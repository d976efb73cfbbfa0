/**
 * The configuration of a link (docs/protocol.md, section 2). A {@code Link} joins a sending and a
 * receiving {@code Cluster}. Each cluster has an epoch, its {@code Replica}s with their stakes, and
 * the fault {@code Thresholds} from which all quorum sizes follow. These types are immutable, and
 * validate themselves on construction. {@code Tally} counts slow replicas of a cluster, to decide
 * whether to pause for them.
 */
package io.picsou.core.cluster;
