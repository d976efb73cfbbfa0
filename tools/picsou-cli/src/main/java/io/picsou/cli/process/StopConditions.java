package io.picsou.cli.process;

import io.picsou.runner.ConnectorProgress;
import io.picsou.runner.Pipeline;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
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
              + " new record has arrived for this long. Failed connectors are ignored.")
  private Double idleSeconds;

  @Option(
      names = "--give-up",
      paramLabel = "SECONDS",
      defaultValue = "60",
      description =
          "With --until-idle: fail if there is no progress for this long while a source"
              + " cannot reach its log or records are unacknowledged. Default:"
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

  private final long start = System.nanoTime();
  private long progressNanos = start;
  private long drainedSince = start;
  private boolean stuck;
  private String unfinished = "not everything that was read is confirmed";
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
    boolean failed = untilFailure && !pipeline.failures().isEmpty();
    boolean met = met(pipeline.progress(), pipeline.drained()) || failed;
    if (stuck) {
      unfinished = unfinished(pipeline);
    }
    return met;
  }

  /**
   * Like {@link #met(Pipeline)}, for any other kind of work.
   *
   * @param progress any value that equals the previous one if there was no progress
   * @param drained whether everything that was read is acknowledged
   */
  public boolean met(Object progress, boolean drained) {
    long now = System.nanoTime();
    if (!progress.equals(lastProgress)) {
      lastProgress = progress;
      progressNanos = now;
    }
    if (!drained) {
      drainedSince = now;
      stuck = idleSeconds != null && passed(giveUpSeconds, now - progressNanos);
    }
    long idle = now - Math.max(progressNanos, drainedSince);
    return stuck || endOfInput || passed(seconds, now - start) || passed(idleSeconds, idle);
  }

  /** Returns the error message if {@code --give-up} has ended the command, and null otherwise. */
  public String stuck() {
    if (!stuck) {
      return null;
    }
    return ("nothing has moved for %.0f s, but work is left: %s. Nothing is lost: fix the cause, then"
            + " restart to resume")
        .formatted(giveUpSeconds, unfinished);
  }

  private static String unfinished(Pipeline pipeline) {
    List<String> unfinished = new ArrayList<>();
    pipeline
        .outages()
        .forEach((source, why) -> unfinished.add(source + " cannot read its log: " + why));
    for (ConnectorProgress connector : pipeline.progress()) {
      long left = connector.records() - connector.confirmed();
      if (left > 0) {
        unfinished.add(connector.connector() + " has " + left + " records that are not confirmed");
      }
    }
    return String.join("; ", unfinished);
  }

  private static boolean passed(Double limitSeconds, long nanos) {
    return limitSeconds != null && nanos >= limitSeconds * 1e9;
  }
}
