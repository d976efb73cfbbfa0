/**
 * A log in a local file or in a directory of {@code Segments} (docs/connectors/log-format.md), with
 * one writer and any number of readers.
 *
 * <p>{@code FileApplier} writes through {@code FileLogAppender}, which holds the {@code LockFile}
 * and runs {@code LogRecovery} when it opens the file. {@code LogFollower} follows each file
 * through {@code FollowedFile}, and {@code LogFiles} verifies a whole file. All of them read
 * records with {@code LogScanner}, which uses {@code LogSearch} to distinguish a {@code TornTail}
 * from corruption. A {@code LogCheckpoint} saves scanning a large file from its start.
 *
 * <p>Text files are read by {@code LineScanner} and written by {@code LineApplier}. In both
 * formats, a {@code FileChecksum} detects that a file is no longer the one that was read, and
 * {@code DurableScanner} keeps a source from sending entries that are not on disk yet. {@code
 * FingerprintReader} computes the log's {@code LogFingerprint}.
 *
 * <p>{@code RotationFollower} reads the lines of a rotated text log, through a {@code FollowedFile}
 * or a {@code StreamedFile}. The package {@code io.picsou.log.rotation} finds its files.
 */
package io.picsou.rsm.file;
