package io.picsou.standby.pair.check;

import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.rsm.RsmException;
import io.picsou.standby.failover.Probes;
import io.picsou.standby.pair.model.EtcdConnection;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.PairSide;
import java.util.ArrayList;
import java.util.List;

/** Checks the login and the permissions at the etcd cluster of one side. Changes no key. */
final class EtcdCheck {
  private EtcdCheck() {}

  /**
   * Checks the source or the target of a link.
   *
   * @throws RsmException retriable, if the cluster is unreachable
   */
  static List<Finding> run(PairLink link, PairSide side, EtcdConnection connection)
      throws InterruptedException {
    boolean source = side.equals(link.from());
    List<Finding> findings = new ArrayList<>();
    try {
      KvClient etcd = connection.client();
      Probes.count(etcd, "reading all keys", "");
      Probes.write(etcd, EtcdConfig.DEFAULT_APPLIED_PREFIX);
      SplitCheck.problem(side).map(Finding::error).ifPresent(findings::add);
      if (source) {
        addUnmatchedPrefixes(etcd, link, findings);
      } else {
        for (String prefix : link.prefixes().isEmpty() ? List.of("") : link.prefixes()) {
          Probes.write(etcd, prefix);
        }
      }
      findings.add(
          Finding.ok(
              "%s: etcd grants the permissions of a %s"
                  .formatted(side.name(), source ? "source" : "target")));
    } catch (RsmException e) {
      if (e.retriable()) {
        throw new RsmException(
            "etcd of %s does not answer: %s".formatted(side.name(), e.getMessage()), true, null);
      }
      findings.add(Finding.error(side.name() + ": " + e.getMessage()));
    }
    return findings;
  }

  private static void addUnmatchedPrefixes(KvClient etcd, PairLink link, List<Finding> findings)
      throws InterruptedException {
    for (boolean included : List.of(true, false)) {
      for (String prefix : included ? link.prefixes() : link.excluded()) {
        if (Probes.count(etcd, "counting keys", prefix) == 0) {
          findings.add(
              Finding.warning(
                  "%s: no key has the prefix '%s'. Check %s"
                      .formatted(
                          link.from().name(),
                          prefix,
                          included ? EtcdConfig.INCLUDE : EtcdConfig.EXCLUDE)));
        }
      }
    }
  }
}
