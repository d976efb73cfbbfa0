/**
 * A synthetic log for benchmarks and tests. {@code GeneratorReader} copies its entries from an
 * {@code EntryTemplate}, so that generating them costs little CPU time.
 */
package io.picsou.log.generator;
