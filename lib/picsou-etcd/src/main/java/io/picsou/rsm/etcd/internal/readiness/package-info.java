/** Whether a standby is ready for promotion: its revision and its database. Not a public API. */
package io.picsou.rsm.etcd.internal.readiness;
