/** Builds etcd requests for failover and promotion. */
package io.picsou.rsm.etcd.internal.request;
