package io.picsou.transport;

import java.nio.file.Path;

/**
 * The PEM files for mutual TLS 1.3 between replicas. Each new connection uses the current content
 * of the files. A certificate identifies its replica by the URI {@code picsou://CLUSTER/ID} among
 * its subject alternative names, and host names are not checked.
 *
 * @param certificate the replica's certificate, followed by any intermediate certificates
 * @param key its unencrypted private key; this may be the same file
 * @param authorities the CA certificates to trust for peers
 */
public record TlsFiles(Path certificate, Path key, Path authorities) {}
