/**
 * How endpoints identify each other. The first batch of every stream carries a hello, which {@code
 * EndpointIdentity} builds and {@code HandshakeValidator} checks. With TLS, {@code TlsContexts}
 * verifies the certificate chain, and {@code PeerCertificate} verifies that the certificate names
 * the replica in the hello. {@code PeerText} sanitizes whatever a peer sent before it is logged.
 */
package io.picsou.transport.handshake;
