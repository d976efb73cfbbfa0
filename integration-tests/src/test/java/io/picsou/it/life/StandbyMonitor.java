package io.picsou.it.life;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.picsou.it.fixtures.RepeatedAction;
import io.picsou.testkit.Unchecked;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Checks throughout a run that a complete copy is a state that the primary has had, that it never
 * goes back in time, and that it does not become incomplete without cause. Thread-safe.
 */
final class StandbyMonitor implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(500);

  private final Deployment pair;
  private final History history;
  private final Causes causes;
  private final RepeatedAction reader;
  private long position;
  private boolean rewinding;

  /** Changes when the standby may have gone back in time, which invalidates a read in flight. */
  private final AtomicLong generation = new AtomicLong();

  StandbyMonitor(Deployment pair, History history, Causes causes) {
    this.pair = pair;
    this.history = history;
    this.causes = causes;
    reader = new RepeatedAction(PAUSE, this::read);
  }

  private void read() {
    long began = generation.get();
    boolean hadGap = causes.gap;
    Site primary = pair.primary();
    pair.otherThan(primary)
        .etcd()
        .attempt(Keyspace::read)
        .ifPresent(copy -> inspect(copy, primary.name(), began, hadGap));
  }

  private synchronized void inspect(Keyspace copy, String source, long began, boolean hadGap) {
    if (rewinding || began != generation.get() || !copy.follows(source)) {
      return;
    }
    if (copy.isCompleteCopyOf(source)) {
      assertThat(State.positionOf(copy))
          .as("the position of the standby, which must not lose writes")
          .isGreaterThanOrEqualTo(position);
      assertThat(history.find(copy))
          .as("a state of the primary that equals the complete copy %s", copy.values(""))
          .isPresent();
      position = State.positionOf(copy);
    } else {
      assertThat(hadGap || causes.gap)
          .as(
              "the copy has a cause to be incomplete: %s",
              Maps.filterKeys(copy.values("picsou/"), key -> !key.contains("!leases")))
          .isTrue();
    }
  }

  /** Returns the highest position that a complete copy has had. */
  synchronized long position() {
    return position;
  }

  /** Runs a procedure by which the operator gives the pair an older standby. */
  void whileRewinding(Unchecked.Action procedure) {
    setRewinding(true);
    Unchecked.run(procedure);
    setRewinding(false);
  }

  private synchronized void setRewinding(boolean rewinding) {
    this.rewinding = rewinding;
    generation.incrementAndGet();
    position = 0;
  }

  /** Fails if the monitor has seen a violation. */
  void check() {
    reader.check();
  }

  @Override
  public void close() {
    reader.close();
  }
}
