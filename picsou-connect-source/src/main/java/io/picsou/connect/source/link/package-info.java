/**
 * Helpers of {@code PicsouSourceTask}, the receiving end of a link. The task polls entries from a
 * {@link Receiver}. Connect reports written records in any order, so {@link DurablePrefix} computes
 * the contiguous prefix that the receiver may acknowledge.
 */
package io.picsou.connect.source.link;
