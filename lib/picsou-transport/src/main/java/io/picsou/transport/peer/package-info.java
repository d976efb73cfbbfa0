/**
 * The connections of an endpoint. {@code PeerNetwork} has one {@code RemotePeer} for each replica
 * that the endpoint talks to. A {@code Dialer} or the {@code ConnectionAcceptor} creates a {@code
 * PeerSession}, and attaches it to the remote peer after the handshake. {@code PeerConnectionState}
 * logs these changes, and {@code LinkCompression} sets up compression on a new session. {@code
 * SenderAdmission} decides which log a sender may deliver.
 *
 * <p>An outgoing message waits in the peer's {@code Outbox} until the session is ready. An incoming
 * batch is decoded by the session on a gRPC thread, and then passed to the network on the driver
 * thread. {@code OutboxPool} and {@code InboundBudget} bound the memory in the two directions.
 */
package io.picsou.transport.peer;
