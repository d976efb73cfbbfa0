/** Mirrors one etcd cluster into another without a link or a topic (docs/mirror.md). */
package io.picsou.rsm.etcd.mirror;
