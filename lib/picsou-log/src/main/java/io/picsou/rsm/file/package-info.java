/**
 * A log in a local file (docs/log-format.md), with one writer and any number of readers.
 *
 * <p>{@code FileApplier} writes through {@code FileLogAppender}, which holds the {@code LogLock}
 * and runs {@code LogRecovery} when it opens the file. {@code FileLogReader} follows the file
 * through {@code FollowedFile}, and {@code LogFiles} verifies a whole file. All of them read
 * records with {@code LogScanner}, which uses {@code LogSearch} to distinguish a {@code TornTail}
 * from corruption. A {@code LogCheckpoint} saves scanning a large file from its start.
 */
package io.picsou.rsm.file;
