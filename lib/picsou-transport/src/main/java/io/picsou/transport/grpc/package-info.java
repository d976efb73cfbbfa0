/**
 * The setup of gRPC and Netty. {@code GrpcFactory} creates channels and servers on shared event
 * loops. It installs {@code LargeHttp2Frames} on every connection for throughput, and {@code
 * KeepAlive} to detect dead peers. On a sender with a bandwidth limit, each connection has a {@code
 * Pacer}, and they share one {@code BandwidthLimiter}. {@code ArrivalMonitor} reports a message
 * that is still arriving. On servers, {@code HandshakeLimits} and {@code ProtocolFilter} deal with
 * clients that are not replicas.
 */
package io.picsou.transport.grpc;
