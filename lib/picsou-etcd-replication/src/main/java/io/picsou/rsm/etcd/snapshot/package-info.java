/**
 * The released names of the snapshot formats. All are deprecated, and forward to {@code internal}.
 */
package io.picsou.rsm.etcd.snapshot;
