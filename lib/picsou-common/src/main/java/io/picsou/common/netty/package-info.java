/** The configuration of Netty that links and etcd clients have in common. */
package io.picsou.common.netty;
