/**
 * Makes a fenced standby fit for the source's clients: its revision, its leases and the order of
 * its locks. Not a public API.
 */
package io.picsou.rsm.etcd.internal.promotion;
