/**
 * What all benchmarks share. {@link io.picsou.lab.bench.rounds.Rounds} runs a {@link
 * io.picsou.lab.bench.rounds.Driver} for each system, and {@link
 * io.picsou.lab.bench.rounds.Results} is their result format and their table.
 */
package io.picsou.lab.bench.rounds;
