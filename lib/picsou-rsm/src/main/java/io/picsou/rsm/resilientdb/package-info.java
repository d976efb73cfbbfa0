/**
 * ResilientDB as a replicated state machine: one batch of transactions is one entry, read from one
 * replica (docs/resilientdb.md).
 */
package io.picsou.rsm.resilientdb;
