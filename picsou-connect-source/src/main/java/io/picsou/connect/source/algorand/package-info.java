/**
 * Reads an Algorand network from one of its nodes, with one entry per round
 * (docs/connectors/algorand.md).
 *
 * <p>{@code AlgorandLog} opens an {@code AlgorandLogReader}, which turns blocks into entries. Its
 * {@code BlockFetcher} requests them through {@code AlgodClient}, parses each into a {@code Block},
 * and has {@code ChainVerifier} check it against its certificate, its predecessor and its {@code
 * TransactionCommitment}. {@code NodeErrors} decides which errors are fatal.
 */
package io.picsou.connect.source.algorand;
