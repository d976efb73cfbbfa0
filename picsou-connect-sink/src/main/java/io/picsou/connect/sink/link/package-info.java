/**
 * Helpers of {@code PicsouSinkTask}, which feeds the sending end of a link.
 *
 * <p>The task offers new entries to a {@link Sender}. If a receiver needs entries that the sender
 * no longer holds in memory, {@link HistoryReplay} reads them from the topic again. If the topic
 * has lost them too, it reports a later snapshot from which the receiver can resume. {@link
 * StallMonitor} reports a link that makes no progress.
 */
package io.picsou.connect.sink.link;
