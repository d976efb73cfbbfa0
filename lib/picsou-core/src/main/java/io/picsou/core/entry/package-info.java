/**
 * Log entries and their binary format. An {@code Entry} is one committed item of a log, with its
 * {@code Header}s. {@code EntryCodec} encodes it once, and it then travels unchanged in a {@code
 * Frame} of consecutive entries, through log files, the network and the receivers' stores. {@code
 * Frames} cuts and joins frames, and avoids copying where it can.
 *
 * <p>{@code EntryHeaders} defines how an entry is stored in a Connect record. {@code EntryDigest}
 * is a cheap digest for checking that two logs are equal.
 */
package io.picsou.core.entry;
