package io.picsou.it.life;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.regex.Pattern;

/**
 * Checks what docs/leases.md promises to the first clients of a promoted site. Create it before the
 * promotion.
 */
final class PromotionCheck {
  /** A promotion allows for this many revisions that clients have seen, and the standby has not. */
  private static final long REVISION_MARGIN = 5_000;

  private final SiteEtcd etcd;
  private final History history;
  private final long replicatedPosition;
  private final boolean wasComplete;
  private final boolean wasDemoted;

  PromotionCheck(Deployment pair, Site site, History history, long replicatedPosition) {
    this.etcd = site.etcd();
    this.history = history;
    this.replicatedPosition = replicatedPosition;
    Keyspace before = etcd.read();
    String source = pair.otherThan(site).name();
    wasComplete = before.isCompleteCopyOf(source);
    wasDemoted = before.roleRecord(source).contains("role=demoted");
  }

  void afterSwitch(String output) {
    assertThat(State.read(etcd))
        .as("the keys and TTLs after a planned switch")
        .isIn(history.acknowledged(), history.proposed());
    assertReadyForClients(etcd.read(), output);
  }

  void afterDisaster(String output, boolean allowsIncomplete) {
    if (allowsIncomplete && !wasComplete) {
      return;
    }
    Keyspace keys = etcd.read();
    State promoted = State.read(etcd);
    assertThat(promoted.position())
        .as("the position of the promoted copy")
        .isGreaterThanOrEqualTo(replicatedPosition);
    // The TTL of a new lease follows its key in the log, so a disaster may lose it.
    assertThat(history.find(keys).map(state -> state.ttls().keySet()))
        .as("the leased keys that the primary had in the promoted %s", promoted)
        .contains(promoted.ttls().keySet());
    if (history.revisionAt(promoted.position()) == 0) {
      assertThat(promoted.ttls().entrySet())
          .as("the TTLs as at the last promotion")
          .containsAll(exactTtls(history.find(keys).orElseThrow(), output).entrySet());
    }
    assertReadyForClients(keys, output);
  }

  /**
   * Returns the TTLs that a promotion must restore exactly. A client of the lost primary may have
   * revoked a lease before its TTL was read. The promotion must then report an estimate.
   */
  private Map<String, Long> exactTtls(State copied, String output) {
    return output.contains("The TTL is an estimate")
        ? history.unrevokedTtls(copied)
        : copied.ttls();
  }

  private void assertReadyForClients(Keyspace keys, String output) {
    assertThat(keys.leases().keySet())
        .as("the keys that expire")
        .containsAll(keys.values(Workload.SESSIONS).keySet());
    if (wasDemoted || Pattern.compile("warning: .*revision").matcher(output).find()) {
      return;
    }
    long seen =
        Math.min(
            history.revisionAt(Long.MAX_VALUE),
            history.revisionAt(State.positionOf(keys)) + REVISION_MARGIN);
    for (String key : keys.values(State.PREFIX).keySet()) {
      assertThat(keys.keys().get(key).getModRevision())
          .as("the mod revision of %s, without a warning in%n%s", key, output)
          .isGreaterThan(seen);
    }
  }
}
