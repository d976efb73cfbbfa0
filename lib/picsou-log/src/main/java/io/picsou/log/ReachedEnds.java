package io.picsou.log;

/**
 * How often a reader has reached the end of its log. Each end includes all entries that the log had
 * when the previous one was counted. The component names are the published metric names.
 *
 * @param entryAtEnd the last entry before the latest end
 */
public record ReachedEnds(long endsReached, long entryAtEnd) {}
