/**
 * The entry point to the protocols. {@code Strategy} creates the sender or the receiver of Picsou
 * or of a baseline, so that a driver depends only on the interfaces in [io.picsou.core.protocol].
 */
package io.picsou.core.strategy;
