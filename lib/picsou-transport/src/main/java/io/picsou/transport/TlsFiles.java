package io.picsou.transport;

import io.picsou.common.tls.StoreSettings;
import java.nio.file.Path;

/**
 * The files for mutual TLS 1.3 between replicas. Each new connection uses the current content of
 * the files. A certificate identifies its replica by the URI {@code picsou://CLUSTER/ID} among its
 * subject alternative names, and host names are not checked.
 *
 * @param certificate the replica's certificate, followed by any intermediate certificates
 * @param key its unencrypted private key; this may be the same file
 * @param authorities the CA certificates to trust for peers
 * @param stores a key store instead of the first two files, or a trust store instead of the third.
 *     The files that a store replaces are null. Only {@code LinkConfig} sets stores
 */
public record TlsFiles(Path certificate, Path key, Path authorities, StoreSettings stores) {}
