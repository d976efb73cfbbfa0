/**
 * The wire format of {@code picsou.proto}. {@code BatchCodec} converts between the core's messages
 * and Protobuf batches, with the help of {@code AckEncoder}, {@code PhiCodec} and {@code
 * VouchCodec}. {@code BatchMarshaller} plugs {@code BatchParser} into gRPC, which parses incoming
 * bytes with one copy per frame. {@code BatchCompressor} and {@code BatchDecompressor} keep the
 * zstd stream of a connection, and {@code CompressionPolicy} decides which batches go through it.
 *
 * <p>Input comes from peers that may be Byzantine, so decoding uses bounded memory ({@code
 * ObjectBudget}), and drops invalid messages instead of failing the endpoint.
 */
package io.picsou.transport.codec;
