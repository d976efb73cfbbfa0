/**
 * Describes and reads ranges of etcd keys.
 *
 * <p>{@link KeyInterval} and {@link KeyIntervals} describe sets of keys. {@link KeyPages} reads
 * such a set one {@link Page} at a time: {@link IntervalPages} goes through the intervals, {@link
 * RangePages} sends the requests for each, and {@link RangeMemory} sizes those requests.
 *
 * <p>{@link Requests} creates the operations and comparisons of transactions, and {@link
 * NestedTransactions} fits many operations within etcd's limit.
 */
package io.picsou.etcd.client.keys;
