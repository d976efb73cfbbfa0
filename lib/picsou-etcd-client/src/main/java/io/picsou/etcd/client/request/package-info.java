/**
 * Builds etcd transactions. {@link Requests} creates their operations and comparisons, and {@link
 * NestedTransactions} fits many operations within etcd's limit.
 */
package io.picsou.etcd.client.request;
