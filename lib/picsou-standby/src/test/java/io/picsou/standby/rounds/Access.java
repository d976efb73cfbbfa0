package io.picsou.standby.rounds;

import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.Etcdctl;
import io.picsou.etcd.client.TestCertificate;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The security setup of a test cluster: certificates that can be renewed, and users with minimal
 * permissions. Clients send their user name even before authentication is enabled.
 */
final class Access {
  /** The user that replicates from the cluster. */
  static final String READER = "reader";

  /** The user that replicates into the cluster. */
  static final String WRITER = "writer";

  private static final String OPERATOR = "root";

  private final Path directory;
  private final TestCertificate certificate;
  private final boolean hasUsers;

  /**
   * @param directory for the certificate
   */
  Access(Path directory, boolean hasCertificates, boolean hasUsers) {
    this.directory = directory;
    this.hasUsers = hasUsers;
    try {
      Files.createDirectories(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    this.certificate = hasCertificates ? TestCertificate.renew(directory) : null;
  }

  EtcdCluster start(int members, String... flags) {
    String[] own = certificate == null ? new String[0] : certificate.flags();
    String[] all = new String[own.length + flags.length];
    System.arraycopy(own, 0, all, 0, own.length);
    System.arraycopy(flags, 0, all, own.length, flags.length);
    return EtcdCluster.start(directory, members, settings(OPERATOR), all);
  }

  private Map<String, String> settings(String user) {
    Map<String, String> settings = new HashMap<>();
    if (certificate != null) {
      settings.putAll(certificate.settings());
    }
    if (hasUsers) {
      settings.putAll(Map.of(EtcdConfig.USER, user, EtcdConfig.PASSWORD, "secret"));
    }
    return settings;
  }

  /**
   * The {@link EtcdConfig} settings of a connection.
   *
   * @param endpoints of the cluster, or of proxies before it
   */
  Map<String, String> settings(String user, String endpoints) {
    Map<String, String> settings = settings(user);
    String scheme = certificate == null ? "http:" : "https:";
    settings.put(EtcdConfig.ENDPOINTS, endpoints.replaceAll("https?:", scheme));
    return settings;
  }

  /** Replaces the certificates. A member rejects the old ones after its next restart. */
  void renew() {
    TestCertificate.renew(directory);
  }

  /** Enables authentication, and gives each user only the permissions that the docs require. */
  void restrictUsers(EtcdCluster cluster, Link link) {
    if (!Etcdctl.hasUser(cluster, OPERATOR)) {
      Etcdctl.addUser(
          cluster, READER, List.of(link.writablePrefix()), List.of(link.readablePrefix()));
      String copies = link.range.prefix();
      List<String> others =
          link.readablePrefix().equals(copies) ? List.of() : List.of(link.readablePrefix());
      Etcdctl.addUser(cluster, WRITER, List.of(copies, Range.RESERVED_PREFIX), others);
      Etcdctl.enableAuthentication(cluster);
    }
  }
}
