/**
 * Vouching, with which receivers detect forged entries if replicas may be Byzantine and entries
 * have no commit proofs (docs/protocol.md, section 4).
 *
 * <p>On a vouching replica, {@code VouchBuilder} cuts the log into runs and computes a {@code
 * RunDigest} of each. On a receiver, {@code VouchTally} counts the digests, and verifies the stored
 * entries against those on which enough replicas agree. {@code DissentDetector} finds the senders
 * that disagree with them, and {@code OutvotedSenders} keeps those out of later votes. A {@code
 * ShiftCheck} lets them regain their votes when delivery stalls.
 *
 * <p>A {@code LogFingerprint} identifies a whole log, and a receiver's {@code FingerprintTally}
 * refuses the replicas of any other. A {@code RunningChecksum} and a {@code LogTail} tell apart
 * logs that begin alike.
 */
package io.picsou.core.vouch;
