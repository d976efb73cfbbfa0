/**
 * Vouching: how receivers tell forged entries from committed ones where replicas may lie.
 *
 * <pre>
 * class      what it is for                                                 docs/protocol.md
 * Voucher    tells digests of the entries that a replica has                4
 * Duty       says for which runs a sender does so unasked                   4
 * Vouched    compares what a receiver holds with what others vouch for      4
 * RunDigest  the digest of a run of entries                                 4
 * </pre>
 */
package io.picsou.core.vouch;
