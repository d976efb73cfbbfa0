package io.picsou.standby.pair.model;

import io.picsou.common.Time;
import io.picsou.etcd.client.scan.ProgressListener;
import io.picsou.standby.failover.Operator;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Timer;
import java.util.TimerTask;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Prints the lines of a command, and its progress. On a terminal, the progress is one line that
 * updates. Elsewhere it fills the pauses. Thread-safe.
 */
public final class ProgressOutput implements ProgressListener, AutoCloseable {
  /** With the timer's period, this reports a change within five seconds. */
  private static final Duration MAX_SILENCE = Duration.ofSeconds(4);

  private static final Duration REPEAT_INTERVAL = Duration.ofSeconds(30);
  private static final Duration REDRAW_DELAY = Duration.ofSeconds(1);
  private static final String INDENT = "  ";
  private static final long TIMER_MILLIS = 200;

  private final Consumer<String> out;
  private final Time time;
  private final Duration startedAt;

  /** This is null unless the output is a terminal. */
  private final StatusLine statusLine;

  /** The newest subject is the most specific one, and comes last. */
  private final List<Waiting> subjects = new ArrayList<>();

  private Timer timer;
  private String step = Operator.CHECKING;
  private String lastReport = "";
  private Duration printedAt;
  private boolean isMuted;

  /** The unfinished activity within the step, or null. */
  private String activity;

  private long percent;

  /** The advice that has not been printed yet, or null. */
  private Advice advice;

  private record Advice(Duration dueAt, UnaryOperator<String> line) {}

  /** One wait, which lasts until it is closed. */
  public final class Waiting implements AutoCloseable {
    private volatile String subject;

    /** Names what is awaited. The subject completes the words "waiting for". */
    public void set(String awaited) {
      subject = awaited;
    }

    @Override
    public void close() {
      synchronized (ProgressOutput.this) {
        subjects.remove(this);
      }
    }
  }

  /** Creates an output that fills no pause unless {@link #tick} is called. */
  public ProgressOutput(Consumer<String> out, Time time) {
    this(out, null, time);
  }

  ProgressOutput(Consumer<String> out, StatusLine statusLine, Time time) {
    this.statusLine = statusLine;
    this.out = out;
    this.time = time;
    this.startedAt = time.now();
    this.printedAt = startedAt;
  }

  /** Returns an output that prints nothing. */
  public static ProgressOutput silent() {
    return new ProgressOutput(line -> {}, Time.SYSTEM);
  }

  /** Returns an output that fills pauses until it is closed. */
  public static ProgressOutput start(PrintWriter writer) {
    return start(writer, /* isTerminal= */ false);
  }

  /** On a terminal, nothing else may print until the output is closed. */
  public static ProgressOutput start(PrintWriter writer, boolean isTerminal) {
    ProgressOutput output =
        new ProgressOutput(
            line -> {
              writer.println(line);
              writer.flush();
            },
            isTerminal ? new StatusLine(writer) : null,
            Time.SYSTEM);
    output.timer = new Timer("picsou-progress", /* isDaemon= */ true);
    output.timer.schedule(
        new TimerTask() {
          @Override
          public void run() {
            output.tick();
          }
        },
        TIMER_MILLIS,
        TIMER_MILLIS);
    return output;
  }

  /** Prints one line. An indented one is a detail, which a terminal shows only for a moment. */
  public synchronized void say(String line) {
    if (statusLine != null && line.startsWith(INDENT)) {
      statusLine.show(line);
    } else {
      eraseStatus();
      out.accept(line);
    }
    printedAt = time.now();
    lastReport = "";
  }

  private void eraseStatus() {
    if (statusLine != null) {
      statusLine.show("");
    }
  }

  /** Names the work that follows, with a phrase such as "checking the clusters". */
  public synchronized void beginStep(String next) {
    step = next;
    activity = null;
  }

  @Override
  public synchronized void onProgress(String current, long done, long total) {
    activity = done < total ? current : null;
    percent = 100 * done / Math.max(1, total);
  }

  /**
   * Prints a line once if the command still waits after a delay.
   *
   * @param line gets the phrase that says what the command is doing
   */
  public synchronized void adviseAfter(Duration delay, UnaryOperator<String> line) {
    advice = new Advice(time.now().plus(delay), line);
  }

  public synchronized void cancelAdvice() {
    advice = null;
  }

  /** Begins a wait within the current step. */
  public synchronized Waiting beginWait() {
    Waiting wait = new Waiting();
    subjects.add(wait);
    return wait;
  }

  /** Fills no pause while the operator answers a question. */
  public boolean whileMuted(BooleanSupplier question) {
    setMuted(true);
    try {
      return question.getAsBoolean();
    } finally {
      setMuted(false);
    }
  }

  private synchronized void setMuted(boolean muted) {
    eraseStatus();
    isMuted = muted;
    printedAt = time.now();
  }

  synchronized void tick() {
    String report = activity == null ? step : activity + ": " + percent + "%";
    for (Waiting each : subjects) {
      report = each.subject == null ? report : "waiting for " + each.subject;
    }
    boolean waits = activity == null || subjects.stream().anyMatch(each -> each.subject != null);
    if (!isMuted && waits && advice != null && time.now().compareTo(advice.dueAt()) >= 0) {
      say(advice.line().apply(report));
      advice = null;
    }
    if (!isMuted && time.now().minus(printedAt).compareTo(pauseBefore(report)) >= 0) {
      say(INDENT + "[%s s] %s".formatted(time.now().minus(startedAt).toSeconds(), report));
      lastReport = report;
    }
  }

  private Duration pauseBefore(String report) {
    if (statusLine != null) {
      return REDRAW_DELAY;
    }
    return report.equals(lastReport) ? REPEAT_INTERVAL : MAX_SILENCE;
  }

  @Override
  public void close() {
    setMuted(true);
    if (timer != null) {
      timer.cancel();
    }
  }
}
