package io.picsou.transport.handshake;

import io.grpc.Status;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * Maps certificates to replicas. A certificate identifies replica i of cluster C by the URI {@code
 * picsou://C/i} among its subject alternative names, and may identify several replicas. Host names
 * are not checked, because senders have no address and connectors move between workers.
 */
public final class PeerCertificate {
  private static final int URI_NAME_TYPE = 6;

  private PeerCertificate() {}

  /** Returns the URI by which a certificate identifies a replica. */
  public static String name(String cluster, int replica) {
    String encoded = URLEncoder.encode(cluster, StandardCharsets.UTF_8).replace("+", "%20");
    return "picsou://" + encoded + "/" + replica;
  }

  /** Returns the URIs of all replicas that a certificate identifies. */
  static Set<String> names(X509Certificate certificate) {
    Set<String> names = new TreeSet<>();
    try {
      Collection<List<?>> all = certificate.getSubjectAlternativeNames();
      for (List<?> name : all == null ? List.<List<?>>of() : all) {
        if (name.get(0).equals(URI_NAME_TYPE) && ((String) name.get(1)).startsWith("picsou://")) {
          names.add((String) name.get(1));
        }
      }
    } catch (CertificateParsingException e) {
      return Set.of(); // unreadable names identify no replica
    }
    return names;
  }

  /**
   * Returns the status with which to refuse a peer whose certificate lacks the given URI, or null
   * if it has it.
   *
   * @param session the TLS session of the peer's connection, or null for plaintext
   */
  static Status refusal(String name, SSLSession session) {
    if (session == null) {
      return Status.UNAUTHENTICATED.withDescription("no TLS; enable it at both ends");
    }
    try {
      Set<String> names = names((X509Certificate) session.getPeerCertificates()[0]);
      return names.contains(name)
          ? null
          : Status.PERMISSION_DENIED.withDescription(
              "the certificate of "
                  + name
                  + " is for "
                  + PeerText.safe(names, PeerText.VALUE_CHARACTERS)
                  + "; give every replica a certificate with its own URI name, and its own"
                  + " picsou.replica.id");
    } catch (SSLPeerUnverifiedException e) {
      return Status.UNAUTHENTICATED.withDescription("no certificate; give this replica one");
    }
  }
}
