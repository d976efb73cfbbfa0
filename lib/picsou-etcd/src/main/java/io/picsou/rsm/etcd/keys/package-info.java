/**
 * Reads and compares ranges of etcd keys.
 *
 * <p>{@link KeyInterval} and {@link KeyIntervals} describe sets of keys. {@link KeyPages} reads
 * such a set one {@link Page} at a time: {@link IntervalPages} goes through the intervals, and
 * {@link RangePages} sends the requests for each. {@link RangeMemory} sizes those requests, and
 * {@link ScanThrottle} throttles them, so that a scan does not slow down the cluster's other
 * clients. {@link MergeCursor} merges the pages of two clusters to compare them.
 */
package io.picsou.rsm.etcd.keys;
