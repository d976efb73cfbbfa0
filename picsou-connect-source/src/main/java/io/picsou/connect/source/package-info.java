/**
 * The source connectors. Each writes a committed log to a topic in sequence order. Task i is
 * replica i, and writes its complete copy of the log to partition i.
 *
 * <p>{@link PicsouSourceTask} receives the log over a link. All other tasks extend {@link
 * LogSourceTask}, which reads it from a state machine or a file. Source offsets contain the
 * sequence number, so delivery is exactly once if the worker supports it.
 *
 * <p>The readers are in the libraries, such as {@code LogFollower} in {@code picsou-log}. This
 * module's README names the reader of each connector.
 *
 * <p>Connect clusters store the names of the connector and task classes, so these must not change.
 *
 * <p>At the receiving end of a link, {@link PicsouSourceTask} polls entries from a {@link
 * Receiver}. Connect reports written records in any order, so {@link DurablePrefix} computes the
 * contiguous prefix that the receiver may acknowledge.
 */
package io.picsou.connect.source;
