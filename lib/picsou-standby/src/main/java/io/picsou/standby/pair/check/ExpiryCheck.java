package io.picsou.standby.pair.check;

import io.picsou.common.tls.OwnCertificate;
import io.picsou.runner.InvalidConfigurationException;
import io.picsou.standby.pair.model.ConnectCluster;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.Pair;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.PairSide;
import io.picsou.standby.pair.rest.ConnectClient;
import io.picsou.standby.pair.rest.WorkerAddress;
import java.io.IOException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.config.ConfigException;

/**
 * Warns of certificates that expire soon. Open connections outlive them, so the first error could
 * otherwise come during a failover. Other checks report what this one cannot read.
 */
public record ExpiryCheck(Instant now) {
  private static final Duration NOTICE = Duration.ofDays(30);

  /** Checks a side's certificates for the link and for etcd, if this machine has them. */
  public List<Finding> ofFiles(Pair pair, PairSide side) {
    TlsCheck link = new TlsCheck(PairLink.withNewId(pair, side, pair.other(side), false));
    List<Finding> findings = new ArrayList<>();
    findings.addAll(
        ofFile(
            side + ": the link certificate",
            () -> {
              OwnCertificate own = link.certificate(ConnectorRole.SENDER);
              return own == null ? null : own.chain();
            }));
    findings.addAll(
        ofFile(
            side + ": the client certificate for etcd",
            () -> side.etcd().config().clientCertificates().toArray(Certificate[]::new)));
    return findings;
  }

  private List<Finding> ofFile(String subject, Supplier<Certificate[]> chain) {
    try {
      return ofChain(subject, chain.get());
    } catch (ConfigException | InvalidConfigurationException e) {
      return List.of();
    }
  }

  /** Checks the certificates that a side's workers and the command present to each other. */
  public List<Finding> ofWorkers(PairSide side, ConnectCluster workers)
      throws InterruptedException {
    Set<Finding> findings = new LinkedHashSet<>();
    List<WorkerAddress> reachable = new ArrayList<>(side.addresses());
    reachable.removeAll(workers.unreachable().keySet());
    ConnectClient client = workers.clientOf(reachable);
    for (WorkerAddress worker : reachable) {
      try {
        Optional<SSLSession> tls = client.tlsSession(worker);
        if (tls.isPresent()) {
          findings.addAll(
              ofChain(
                  side + ": the certificate of worker " + worker, tls.get().getPeerCertificates()));
          findings.addAll(
              ofChain(
                  side + ": the client certificate for the REST API",
                  tls.get().getLocalCertificates()));
        }
      } catch (IOException e) {
        // The other workers may still answer.
      }
    }
    return List.copyOf(findings);
  }

  /** Only the first certificate counts, because a chain may contain issuers that no peer needs. */
  private List<Finding> ofChain(String subject, Certificate[] chain) {
    if (chain == null || chain.length == 0) {
      return List.of();
    }
    Instant end = ((X509Certificate) chain[0]).getNotAfter().toInstant();
    if (end.isAfter(now.plus(NOTICE))) {
      return List.of();
    }
    return List.of(
        Finding.warning(
            "%s %s at %s. Renew it, as docs/guides/security.md#renew-the-certificates describes."
                .formatted(subject, end.isBefore(now) ? "expired" : "expires", end)));
  }
}
