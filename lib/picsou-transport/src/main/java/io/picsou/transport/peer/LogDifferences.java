package io.picsou.transport.peer;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.protocol.Dispute;
import io.picsou.core.protocol.DisputeKind;
import io.picsou.core.protocol.Evidence;
import io.picsou.core.protocol.Peer;
import io.picsou.core.vouch.LogFingerprint;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the replicas whose logs differ, as a receiver sees them, with a warning and as metrics.
 * The driver thread updates it, and any thread may read the metrics.
 */
public final class LogDifferences {
  /**
   * A receiver's finding about one replica's log. The component names are metric names.
   *
   * @param differingEntry an entry near the first difference, or 0 if none is known
   * @param difference the finding and its remedy, or an empty string
   */
  public record Finding(long differingEntry, String difference) {
    private static final Finding NONE = new Finding(0, "");
  }

  private static final Logger LOG = LoggerFactory.getLogger(LogDifferences.class);
  private static final String REPAIR =
      "Compare the senders' logs there, and see docs/troubleshooting.md#the-replicas-logs-differ";

  /**
   * How many findings are logged until a replica restarts. A later one corrects the entry, but a
   * Byzantine replica can cause any number.
   */
  private static final int MAX_WARNINGS = 4;

  private final Link link;
  private final Map<Peer, Integer> warnings = new HashMap<>();
  private final Map<Peer, Finding> findings = new ConcurrentHashMap<>();

  /** The findings of the current dispute. They end with it. */
  private volatile Map<Peer, Finding> disputed = Map.of();

  private boolean isReplaced;

  LogDifferences(Link link) {
    this.link = link;
  }

  /** Reports a violation if it shows that logs differ, and returns whether it does. */
  public boolean onEvidence(Evidence evidence) {
    Evidence.Rule rule = evidence.rule();
    if (rule != Evidence.Rule.FORGED_ENTRY && rule != Evidence.Rule.EQUIVOCATION) {
      return false;
    }
    Peer peer = evidence.peer();
    long entry = evidence.sequence();
    if (!isReplaced && isFirst(peer, entry)) {
      report(peer, entry, describe(evidence));
    }
    return true;
  }

  private String describe(Evidence evidence) {
    Cluster senders = link.sending();
    if (senders.thresholds().r() > 0) {
      IntPredicate differs =
          id -> Peer.sender(id).equals(evidence.peer()) || findings.containsKey(Peer.sender(id));
      String consequence =
          senders.stakeOf(differs) <= senders.thresholds().r()
              ? "It is outvoted, so the copies follow the other logs, and the link may stop if"
                  + " another sender fails"
              : ("The logs of %s have now differed, which is more than the vote tolerates. The copies"
                      + " may be wrong, and any of these logs may be the right one")
                  .formatted(
                      names(IntStream.range(0, senders.size()).filter(differs).boxed().toList()));
      return "The log of %s of link %s differs from the other senders' logs near entry %s (%s). %s. %s"
          .formatted(
              evidence.peer(),
              link.id(),
              evidence.sequence(),
              evidence.rule(),
              consequence,
              REPAIR);
    }
    return ("The senders' logs of link %s differ: %s has sent another entry %s than the one that"
            + " arrived first (%s). The link does not vote, so the copies may be wrong. %s")
        .formatted(link.id(), evidence.peer(), evidence.sequence(), evidence.rule(), REPAIR);
  }

  /**
   * Reports a replica that was refused because of its fingerprint, and returns the reason.
   *
   * @param entry the last entry that may be the first to differ
   * @param where the same in words
   */
  String onRefused(Peer peer, long entry, String where) {
    String reason =
        ("The log of %s of link %s differs %s from the log that has arrived so far, so that replica is refused."
                + " Either its log was changed or replaced, or it belongs to another link with the"
                + " same picsou.link.id. See docs/troubleshooting.md#another-log")
            .formatted(peer, link.id(), where);
    if (isFirst(peer, entry)) {
      report(peer, entry, reason);
    }
    return reason;
  }

  /**
   * Returns whether a sender's connection has ended with the reason of {@link #onRefused}. Only the
   * text shows that, because other refusals have the same status code.
   */
  static boolean isRefusedLog(String reason) {
    return reason.contains("The log of sender ");
  }

  /** Runs are verified in any order, so an earlier difference can be found after a later one. */
  private boolean isFirst(Peer peer, long entry) {
    Finding known = findings.get(peer);
    return known == null || entry < known.differingEntry();
  }

  /** Replicas whose rotators keep different histories differ from their first entry on. */
  private static String withCause(String text, long entry) {
    return entry > 1
        ? text
        : text
            + ". If the logs are rotated, their oldest files may begin with different lines. See"
            + " docs/repair-log-files.md#align-the-replicas";
  }

  private void report(Peer peer, long entry, String finding) {
    String text = withCause(finding, entry);
    findings.put(peer, new Finding(entry, text));
    if (warnings.merge(peer, 1, Integer::sum) <= MAX_WARNINGS) {
      LOG.warn("{}", text);
    }
  }

  /** Reports the dispute that has stopped delivery, or null if there is none. */
  public void onDispute(Dispute dispute) {
    if (dispute == null) {
      disputed = Map.of();
      isReplaced = false;
      return;
    }
    isReplaced = dispute.isReplacement();
    if (isReplaced) {
      findings.clear(); // Nobody was outvoted.
    }
    List<Peer> senders = dispute.senders().stream().map(Peer::sender).toList();
    String text = withCause(describe(dispute), dispute.sequence());
    Finding finding = new Finding(dispute.sequence(), text);
    if (!disputed.containsValue(finding)) {
      LOG.warn("{}", text);
      disputed = senders.stream().collect(Collectors.toMap(peer -> peer, peer -> finding));
    }
  }

  private String describe(Dispute dispute) {
    String names = names(dispute.senders());
    if (dispute.isReplacement()) {
      return ("Link %s has stopped, because %s now have another log than the one that was delivered. It"
              + " differs near entry %s, as it does if it was restored from a backup. See"
              + " docs/troubleshooting.md#another-log")
          .formatted(link.id(), names, dispute.sequence());
    }
    if (dispute.kind() == DisputeKind.FINGERPRINT) {
      return ("Link %s has stopped receiving from %s, because their logs differ %s, and neither has a"
              + " majority. Start any sender that is down, or stop the one with the wrong log. %s")
          .formatted(
              link.id(), names, LogFingerprint.describeDifference(dispute.sequence()), REPAIR);
    }
    if (dispute.outvoted().isEmpty()) {
      return ("Link %s has stopped at entry %s, because the logs of %s differ there, and too few senders"
              + " agree to outvote the others. Start any sender that is down. %s")
          .formatted(link.id(), dispute.sequence(), names, REPAIR);
    }
    return ("Link %s has stopped at entry %s, because too few senders agree on it without %s, whose"
            + " log has differed before. The majority may be wrong, so do not restart the receivers"
            + " before that log is repaired. Start any sender that is down. %s")
        .formatted(link.id(), dispute.sequence(), names(dispute.outvoted()), REPAIR);
  }

  private static String names(List<Integer> senders) {
    return senders.stream()
        .map(id -> Peer.sender(id).toString())
        .collect(Collectors.joining(" and "));
  }

  /**
   * Forgets what is known about a replica that has restarted, because it may have been repaired.
   */
  void onRestart(Peer peer) {
    findings.remove(peer);
    warnings.remove(peer);
  }

  public Finding of(Peer peer) {
    return disputed.getOrDefault(peer, findings.getOrDefault(peer, Finding.NONE));
  }
}
