/** Keys of etcd in order: intervals of them, pages of a range, and two ranges side by side. */
package io.picsou.rsm.etcd.keys;
