/**
 * Picsou endpoints over gRPC. {@link io.picsou.transport.endpoint.SenderEndpoint} runs one replica
 * of a link's sending cluster, and {@link io.picsou.transport.endpoint.ReceiverEndpoint} runs one
 * of the receiving cluster. {@link io.picsou.transport.endpoint.LinkConfig} turns connector
 * settings into the {@link io.picsou.transport.EndpointOptions} that both need.
 *
 * <p>Each endpoint has one driver thread. Only that thread touches the protocol core, the send
 * queues and the state of connections, so none of them needs a lock. gRPC's threads only decode and
 * verify batches and post them to the driver. The application exchanges frames with the driver
 * through queues that are bounded in bytes. The implementation is in {@code io.picsou.transport}.
 */
package io.picsou.transport.endpoint;
