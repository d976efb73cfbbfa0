/**
 * Digests of a log file or a copy, by which {@code picsou connect verify} compares files on
 * different machines.
 *
 * <p>A task offers its files to the {@link io.picsou.log.digest.DigestService}. For each
 * comparison, a {@code DigestJob} reads them once into a {@link io.picsou.log.digest.LogIndex},
 * which then provides the {@link io.picsou.log.digest.PrefixHash} after any entry. No entry leaves
 * the worker.
 */
package io.picsou.log.digest;
