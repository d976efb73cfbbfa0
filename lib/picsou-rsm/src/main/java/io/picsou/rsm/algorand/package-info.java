/**
 * Algorand as a replicated state machine: one round is one entry, read from one node
 * (docs/algorand.md).
 */
package io.picsou.rsm.algorand;
