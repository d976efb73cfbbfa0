/**
 * Code that the readers and appliers share: {@code ServerSettings} defines their timeouts and
 * retries, and the common {@code Backoff} applies them. It is not public API, and may change in any
 * release.
 *
 * <p>{@code GeneratorReader} is a synthetic log for benchmarks and tests. It copies its entries
 * from an {@code EntryTemplate}, so that generating them costs little CPU time.
 */
package io.picsou.log;
