package io.picsou.standby.pair.control;

import io.picsou.common.Time;
import io.picsou.standby.failover.RepairNeededException;
import io.picsou.standby.pair.control.LinkRepair.Damage;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.rest.RegisteredConnector;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Watches a resumed link for signs that Kafka has lost entries, and then ends the command's wait
 * with a {@link RepairNeededException}. A command repairs each kind of damage at most once. Not
 * thread-safe.
 */
final class DamageMonitor {
  /**
   * Restarted tasks need several seconds to deliver, and a lost broker or worker causes a longer
   * pause.
   */
  private static final Duration MIN_STALL = Duration.ofSeconds(10);

  private static final Duration MAX_STALL = Duration.ofSeconds(30);

  private final Duration timeout;
  private final Time time;
  private final Set<Damage> repaired = EnumSet.noneOf(Damage.class);
  private Damage found;
  private long progress = -1;
  private Duration progressedAt = Duration.ZERO;

  /**
   * @param timeout how long the command waits without progress
   */
  DamageMonitor(Duration timeout, Time time) {
    this.timeout = timeout;
    this.time = time;
  }

  /**
   * Returns how long a wait may go without progress before a repair begins or, after one, the
   * command fails.
   */
  Duration stallTimeout() {
    Duration stall =
        Collections.max(
            List.of(MIN_STALL, Collections.min(List.of(MAX_STALL, timeout.dividedBy(2)))));
    return repaired.isEmpty() ? Collections.min(List.of(stall, timeout)) : timeout;
  }

  /**
   * Throws if a task has failed at a topic. The connectors' status must be newer than their last
   * restart.
   */
  void checkFailures(PairLink link, Map<ConnectorRole, RegisteredConnector> connectors) {
    if (!repaired.contains(Damage.UNUSABLE_TOPICS)
        && LinkRepair.hasUnusableTopic(link, connectors)) {
      report(Damage.UNUSABLE_TOPICS);
      throw new RepairNeededException(
          "A task has failed, because its topic has lost entries or partitions.");
    }
  }

  /**
   * Throws if the standby stands still while all tasks run.
   *
   * @param writtenAt the revision at which its checkpoint was last written
   */
  void checkProgress(long writtenAt, Collection<RegisteredConnector> connectors) {
    if (writtenAt != progress) {
      progress = writtenAt;
      progressedAt = time.now();
    } else if (time.now().minus(progressedAt).compareTo(stallTimeout()) >= 0
        && connectors.stream().allMatch(RegisteredConnector::runsAllTasks)) {
      onStall();
    }
  }

  /** Throws unless the whole timeout has passed. Call it after the {@link #stallTimeout}. */
  void onStall() {
    if (!stallTimeout().equals(timeout)) {
      report(Damage.SUSPECTED);
      throw new RepairNeededException(
          "The standby has applied no entry for %s s.".formatted(stallTimeout().toSeconds()));
    }
  }

  /** Gives restarted tasks the whole {@link #stallTimeout}. */
  void onRestart() {
    progressedAt = time.now();
  }

  void report(Damage damage) {
    found = found == Damage.UNUSABLE_TOPICS ? found : damage;
  }

  /** Returns the damage that the caller must repair now. */
  Optional<Damage> take() {
    Optional<Damage> taken = Optional.ofNullable(found);
    taken.ifPresent(repaired::add);
    found = null;
    return taken;
  }
}
