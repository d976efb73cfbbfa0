/**
 * The four strategies that the paper compares Picsou with (docs/protocol.md, section 11). They
 * share Picsou's frames, windows, acknowledgments and retention, but nothing that would slow them
 * down.
 *
 * <ul>
 *   <li>One-shot: {@code OneShotSender} and {@code OneShotReceiver}, which tracks each of its
 *       senders in a {@code PartnerProgress}.
 *   <li>All-to-all: {@code FanoutSender} and {@code BaselineReceiver}.
 *   <li>Leader-to-leader: {@code FanoutSender}, {@code LeaderReceiver} and {@code
 *       FollowerReceiver}.
 *   <li>OTU: {@code OtuSender} and {@code OtuReceiver}, whose {@code ResendRequests} fetches
 *       missing entries and replaces a silent leader.
 * </ul>
 *
 * <p>All except one-shot send through a {@code Fanout}, which computes the QUACK. It keeps a
 * reliable {@code PeerStream} to each receiver that gets the whole log, and takes its timeouts from
 * {@code StreamTimeouts}.
 */
package io.picsou.core.baseline;
