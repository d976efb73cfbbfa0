package io.picsou.transport;

import io.picsou.transport.internal.handshake.PeerCertificate;
import java.nio.file.Path;

/**
 * What a replica shows to its peers and believes them by: TLS 1.3, with certificates at both ends.
 * Connections use what the files have when they begin. Which replica a certificate stands for is up
 * to {@link PeerCertificate}, so host names are of no interest.
 *
 * @param certificate PEM file of the replica's certificate, with those between it and the authority
 * @param key PEM file of its private key without a password; it may be the same file
 * @param authorities PEM file of the certificate authorities that peers must be certified by
 */
public record TlsFiles(Path certificate, Path key, Path authorities) {}
