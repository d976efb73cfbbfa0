/**
 * The Picsou protocol, which docs/protocol.md describes. Start with {@code PicsouSender} and {@code
 * PicsouReceiver}. They handle the messages, and delegate each decision to a smaller class.
 *
 * <p>A sender appends the log to a {@code SentLog}, and the package {@code multipath} sends and
 * resends its share. The package {@code quack} decides from acknowledgments what to discard or
 * backfill.
 *
 * <p>A receiver puts entries into an {@code EntryStore}, forwards them to its peers, and
 * acknowledges them. {@code PeerRepair} fetches missing entries from peers once {@code PeerStreams}
 * shows that they are not just queued, and {@code SkipRule} decides when to skip entries that no
 * replica has any more.
 *
 * <p>If replicas may be Byzantine, {@code SenderVouching} sends digests of the log, and {@code
 * ReceiverVouching} holds entries back until enough digests match. It uses {@code
 * EquivocationDetector} to find conflicting copies of an entry.
 *
 * <p>To follow a resend, start at {@code PicsouSender.onAck}, which passes each acknowledgment to
 * the {@code Dispatcher}. Its tick lets the {@code PathScheduler} check this sender's entries, and
 * then checks those of the other senders. Both ask {@code Feedback.isLost}, which counts the
 * complaints.
 */
package io.picsou.core.picsou;
