/**
 * Helps with scans of many keys. {@link MergeCursor} merges the pages of two clusters to compare
 * them. {@link ScanThrottle} keeps a scan from slowing down the cluster's other clients, and {@link
 * ScanEstimate} estimates its remaining time.
 */
package io.picsou.etcd.client.scan;
