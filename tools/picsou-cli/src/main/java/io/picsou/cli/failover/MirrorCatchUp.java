package io.picsou.cli.failover;

import com.google.common.collect.Comparators;
import io.picsou.etcd.client.connection.LeaseClient;
import io.picsou.etcd.replication.records.MirrorCheckpoint;
import io.picsou.standby.failover.ClusterAccess;
import io.picsou.standby.failover.Replication;
import io.picsou.standby.failover.Site;
import io.picsou.standby.failover.Standbys;
import io.picsou.standby.mirror.Mirror;
import io.picsou.standby.mirror.MirrorOptions;
import io.picsou.standby.mirror.MirrorProgress;
import io.picsou.standby.mirror.MirrorSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;

/** Lets a promotion copy the last writes itself if no instance of the standby's mirror runs. */
final class MirrorCatchUp implements Replication {
  private static final Duration LEASE_TIMEOUT = Duration.ofSeconds(15);

  private final Site standby;
  private final ClusterAccess target;
  private final Duration timeout;
  private final Consumer<String> out;

  /** Null if the primary is lost. */
  private final MirrorSettings settings;

  private volatile Mirror running;
  private long position;
  private long progressNanos;

  /**
   * @param primary null if it is lost; then {@code source} is null too
   * @param timeout how long the mirror may make no progress
   */
  MirrorCatchUp(
      Site standby,
      Site primary,
      ClusterAccess target,
      ClusterAccess source,
      Duration timeout,
      Consumer<String> out) {
    this.standby = standby;
    this.target = target;
    this.timeout = timeout;
    this.out = out;
    this.settings =
        primary == null
            ? null
            : new MirrorSettings(
                source,
                target,
                primary.root().toStringUtf8(),
                standby.root().toStringUtf8(),
                false);
  }

  @Override
  public boolean checkRunning() throws InterruptedException {
    if (!isActive()) {
      MirrorOptions options = new MirrorOptions(Path.of(""), 0, true);
      try (Mirror mirror = new Mirror(settings, options, this::hasStalled, out)) {
        follow(mirror);
        mirror.run(true);
      }
    }
    return true;
  }

  private synchronized void follow(Mirror mirror) {
    progressNanos = System.nanoTime();
    running = mirror;
  }

  /** A mirror waits for an unreachable cluster without a limit, but a promotion must not. */
  private synchronized boolean hasStalled() {
    if (running == null) {
      return false;
    }
    MirrorProgress progress = running.progress();
    long current = progress.revision() + progress.compared();
    if (current != position) {
      position = current;
      progressNanos = System.nanoTime();
    }
    return System.nanoTime() - progressNanos > timeout.toNanos();
  }

  @Override
  public boolean beginDrain() throws InterruptedException {
    return isActive();
  }

  private boolean isActive() throws InterruptedException {
    MirrorCheckpoint checkpoint = Standbys.readMirrorCheckpoint(standby);
    try (LeaseClient leases =
        new LeaseClient(target.config(), Comparators.max(LEASE_TIMEOUT, timeout))) {
      return checkpoint != null && leases.lives(checkpoint.lease());
    }
  }
}
