package io.picsou.rsm.file;

import java.util.Optional;

/**
 * The result of verifying a text log. It covers the lines up to the checkpoint, or all of them if
 * there is none. Sizes include the line feed.
 *
 * @param first the number of the first line, or 0 if there is none
 * @param last the number of the last complete line, or 0 if there is none
 * @param smallest the size of the shortest line, or 0 if there is none
 * @param largest the size of the longest line, or 0 if there is none
 * @param sha256 the digest of the bytes in hexadecimal
 * @param bytesAfterCheckpoint how many further bytes the log has, which were not read
 * @param problem a sentence about the first inconsistency, after which nothing was read
 */
public record TextReport(
    long lines,
    long first,
    long last,
    long bytes,
    long smallest,
    long largest,
    String sha256,
    boolean hasCheckpoint,
    long bytesAfterCheckpoint,
    Optional<String> problem) {}
