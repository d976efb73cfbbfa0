package io.picsou.cli.connect.check;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.picsou.cli.connect.pair.ConnectMirror;
import io.picsou.cli.connect.pair.Side;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.internal.client.KvClient;
import io.picsou.rsm.etcd.internal.promotion.Promotion;
import io.picsou.rsm.etcd.keys.KeyInterval;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Checks the login and the permissions at the etcd cluster of one side. Changes no key. */
final class EtcdCheck {
  private static final Duration TIMEOUT = Duration.ofSeconds(15);
  private static final String OWN_KEYS = EtcdConfig.DEFAULT_APPLIED_PREFIX;

  private EtcdCheck() {}

  /**
   * Checks the source or the target of a link.
   *
   * @throws RsmException retriable, if the cluster is unreachable
   */
  static List<Finding> run(ConnectMirror mirror, Side side) throws InterruptedException {
    boolean source = side.equals(mirror.from());
    List<Finding> findings = new ArrayList<>();
    try (KvClient etcd = new KvClient(side.etcd().config(), TIMEOUT)) {
      etcd.range("reading all keys", interval("").request().setCountOnly(true).build());
      probeWrite(etcd, OWN_KEYS);
      if (source) {
        addUnmatchedPrefixes(etcd, mirror, findings);
      } else {
        for (String prefix : mirror.prefixes().isEmpty() ? List.of("") : mirror.prefixes()) {
          probeWrite(etcd, prefix);
        }
        if (!Promotion.mayCompact(etcd)) {
          findings.add(Finding.warning(side.name() + ": " + Promotion.MAY_NOT_COMPACT));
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

  private static void addUnmatchedPrefixes(
      KvClient etcd, ConnectMirror mirror, List<Finding> findings) throws InterruptedException {
    for (boolean included : List.of(true, false)) {
      for (String prefix : included ? mirror.prefixes() : mirror.excluded()) {
        var count = interval(prefix).request().setCountOnly(true).build();
        if (etcd.range("counting keys", count).getCount() == 0) {
          findings.add(
              Finding.warning(
                  "%s: no key has the prefix '%s'. Check %s"
                      .formatted(
                          mirror.from().name(),
                          prefix,
                          included ? EtcdConfig.INCLUDE : EtcdConfig.EXCLUDE)));
        }
      }
    }
  }

  /**
   * etcd checks the permissions for both branches of a transaction. No key has a negative version,
   * so the branch with the write never runs.
   */
  private static void probeWrite(KvClient etcd, String prefix) throws InterruptedException {
    KeyInterval keys = interval(prefix);
    TxnRequest probe =
        TxnRequest.newBuilder()
            .addCompare(
                Compare.newBuilder()
                    .setKey(ByteString.copyFromUtf8(OWN_KEYS))
                    .setTarget(Compare.CompareTarget.VERSION)
                    .setResult(Compare.CompareResult.EQUAL)
                    .setVersion(-1))
            .addSuccess(
                RequestOp.newBuilder()
                    .setRequestDeleteRange(
                        DeleteRangeRequest.newBuilder()
                            .setKey(keys.requestKey())
                            .setRangeEnd(keys.requestEnd())))
            .build();
    etcd.call(prefix.isEmpty() ? "writing all keys" : "writing keys under " + prefix, probe);
  }

  private static KeyInterval interval(String prefix) {
    return KeyInterval.ofPrefix(ByteString.copyFromUtf8(prefix));
  }
}
