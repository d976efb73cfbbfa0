package io.picsou.cli.process;

import io.picsou.runner.ConnectorProgress;
import io.picsou.runner.Pipeline;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/** The options that make a long-running command stop by itself. Not thread-safe. */
public final class StopConditions {
  @Option(names = "--for", paramLabel = "SECONDS", description = "Stop after this time.")
  private Double seconds;

  @Option(
      names = "--until-idle",
      paramLabel = "SECONDS",
      description =
          "Stop when every source has reached its log, all records are acknowledged, and no"
              + " new record has arrived for this long. Senders then declare the end of the log, and wait until the connected receivers confirm it. A receiver waits for that declaration. An earlier stop is a failure. Failed connectors are ignored.")
  private Double idleSeconds;

  @Option(
      names = "--give-up",
      paramLabel = "SECONDS",
      defaultValue = "60",
      description =
          "With --until-idle: fail if there is no progress for this long while a source"
              + " cannot reach its log, records are unacknowledged, or the end of a log is unconfirmed. Default:"
              + " ${DEFAULT-VALUE}")
  private double giveUpSeconds;

  @Option(
      names = "--until-eof",
      description =
          "Stop when standard input is closed, for example when the parent process exits.")
  private boolean untilEndOfInput;

  @Option(
      names = "--until-failure",
      description = "Stop when a connector fails, so that a supervisor can restart the process.")
  private boolean untilFailure;

  private final long startNanos = System.nanoTime();
  private long checkedAtNanos = startNanos;

  /** The time between the last two checks. */
  private long intervalNanos;

  /** For how long no work has been left since the last progress or work. */
  private long idleNanos;

  /** For how long work has been left since the last progress. An idle time does not count. */
  private long stuckNanos;

  /** What the links lacked to end at the last check. It is empty before the idle time. */
  private Map<String, String> unconfirmed = Map.of();

  /** For how long that has not changed. */
  private long unconfirmedNanos;

  /** Whether unfinished work has made no progress for the time of {@code --give-up}. */
  private boolean stuck;

  /** Whether the last check has found the goal of {@code --until-idle} reached. */
  private boolean complete;

  private String stuckReason = "not everything that was read is confirmed";
  private Object lastProgress;
  private volatile boolean endOfInput;

  /** Starts watching standard input, if {@code --until-eof} is set. */
  public void begin() {
    if (untilEndOfInput) {
      Thread thread = new Thread(this::awaitEndOfInput, "standard input");
      thread.setDaemon(true);
      thread.start();
    }
  }

  private void awaitEndOfInput() {
    try {
      while (System.in.read() >= 0) {
        // Only the end of the input matters.
      }
    } catch (IOException e) {
      // An input that cannot be read has ended.
    }
    endOfInput = true;
  }

  /**
   * Returns true if the command should stop. Call it regularly, because it detects idleness by
   * comparing with the previous call.
   */
  public boolean met(Pipeline pipeline) {
    if (pipeline.isLinkProgressing()) {
      lastProgress = null; // Any activity differs from that, and so counts as progress.
    }
    boolean failed = untilFailure && !pipeline.failures().isEmpty();
    boolean met =
        met(pipeline.activity(), pipeline.drained(), pipeline::declareEnd, System.nanoTime())
            || failed;
    if (stuck && unconfirmed.isEmpty()) {
      stuckReason = describeUnfinished(pipeline);
    }
    return met;
  }

  /**
   * Like {@link #met(Pipeline)}, for any other kind of work.
   *
   * @param progress a non-null value that equals that of the previous call if there was no progress
   * @param drained whether everything that was read is acknowledged
   */
  public boolean met(Object progress, boolean drained) {
    return met(progress, drained, isIdle -> Map.of(), System.nanoTime());
  }

  /** The function is {@link Pipeline#declareEnd}. */
  boolean met(
      Object progress,
      boolean drained,
      Function<Boolean, Map<String, String>> declareEnd,
      long now) {
    // A suspended process has not seen its log, so a single long interval hardly counts.
    long observedNanos = Math.min(now - checkedAtNanos, 2 * intervalNanos);
    intervalNanos = now - checkedAtNanos;
    checkedAtNanos = now;
    if (!progress.equals(lastProgress)) {
      lastProgress = progress;
      idleNanos = 0;
      stuckNanos = 0;
    } else if (drained) {
      idleNanos += observedNanos;
    } else {
      idleNanos = 0;
      stuckNanos += observedNanos;
    }
    boolean isIdle = drained && limitReached(idleSeconds, idleNanos);
    Map<String, String> ends = declareEnd.apply(isIdle);
    unconfirmedNanos = isIdle && ends.equals(unconfirmed) ? unconfirmedNanos + observedNanos : 0;
    unconfirmed = isIdle ? ends : Map.of();
    if (!drained) {
      stuck = idleSeconds != null && limitReached(giveUpSeconds, stuckNanos);
    } else if (!unconfirmed.isEmpty() && limitReached(giveUpSeconds, unconfirmedNanos)) {
      stuck = true;
      stuckReason =
          unconfirmed.entrySet().stream()
              .map(each ->
                  each.getKey() + " cannot confirm a complete copy, because " + each.getValue())
              .collect(Collectors.joining("; "));
    }
    complete = isIdle && unconfirmed.isEmpty();
    return stuck || complete || endOfInput || limitReached(seconds, now - startNanos);
  }

  /** Returns why the command has missed the goal of {@code --until-idle}, or null. */
  public String problem() {
    if (idleSeconds == null || complete) {
      return null;
    }
    if (!stuck) {
      return "stopped before the end of the log, so a copy may be incomplete. Restart to resume";
    }
    return String.format(
        Locale.ROOT,
        "nothing has moved for %.0f s, but work is left: %s. Nothing is lost: fix the cause, then"
            + " restart to resume",
        giveUpSeconds,
        stuckReason);
  }

  private static String describeUnfinished(Pipeline pipeline) {
    List<String> unfinished = new ArrayList<>();
    pipeline
        .outages()
        .forEach((source, why) -> unfinished.add(source + " cannot read its log: " + why));
    pipeline
        .refusals()
        .forEach((sender, why) -> unfinished.add(sender + " has no receivers: " + why));
    for (ConnectorProgress connector : pipeline.progress()) {
      long left = connector.records() - connector.confirmed();
      if (left > 0) {
        unfinished.add(connector.connector() + " has " + left + " records that are not confirmed");
      }
    }
    return unfinished.isEmpty()
        ? "a source is still reading its log"
        : String.join("; ", unfinished);
  }

  /** Returns whether a limit is reached. A null limit is an option that is not set. */
  private static boolean limitReached(Double limitSeconds, long elapsedNanos) {
    return limitSeconds != null && elapsedNanos >= limitSeconds * 1e9;
  }
}
