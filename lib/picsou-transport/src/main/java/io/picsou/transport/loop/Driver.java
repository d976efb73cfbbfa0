package io.picsou.transport.loop;

import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

/**
 * The event loop thread of an endpoint. Each cycle reads the clock once, runs the events that other
 * threads have posted, runs the endpoint's {@link Work}, and then sleeps until the next deadline or
 * event.
 *
 * <p>After a cycle the thread lingers: it sleeps for a short time during which nothing wakes it.
 * Events that arrive meanwhile are handled together in the next cycle, which gives fewer and larger
 * batches. An event that arrives after the linger time is handled at once. Recent idle time counts
 * as lingering, so under a light load the thread sleeps only once per cycle.
 *
 * <p>The event queue needs no bound of its own. A connection can post only a few batches until the
 * driver requests more, and application threads wait for the events that they post.
 */
public final class Driver {
  /** The work of each cycle, apart from events. Only the driver thread calls it. */
  public interface Work {
    /** Does the work that is due. Returns the nanoseconds until more work is due. */
    long run(long nowNanos);

    /** Called once when the thread ends. The cause is null if the endpoint was closed normally. */
    void stop(Throwable cause);
  }

  /** A task that the driver thread runs once. */
  @FunctionalInterface
  public interface Event {
    void run(long nowNanos);
  }

  /**
   * The maximum number of events in one cycle, so that a flood of events cannot starve other work.
   */
  static final int MAX_EVENTS = 256;

  /** How many cycles in a row may skip lingering. One entry causes a short burst of messages. */
  private static final int MAX_BURST_CYCLES = 3;

  /** How long {@link #close} waits for the thread. */
  static final long CLOSE_MILLIS = 2_000;

  private static final int CPUS = Runtime.getRuntime().availableProcessors();

  /**
   * The number of running drivers, including idle ones. Connect loads each plugin with its own
   * class loader, so the source and sink plugins count separately.
   */
  private static final AtomicInteger RUNNING = new AtomicInteger();

  private static final Logger LOG = LoggerFactory.getLogger(Driver.class);
  private static final String CONTEXT = "connector.context";

  private final ConcurrentLinkedQueue<Event> events = new ConcurrentLinkedQueue<>();
  private final Thread thread;
  private final Map<String, String> context;
  private final LongSupplier linger;
  private Work work;

  /** Time that the thread was idle, and has not yet spent in place of lingering. */
  private long idleCreditNanos;

  /** Whether {@link #wake} was called since the last cycle began. */
  private volatile boolean wakeRequested;

  /** Whether the thread is parked and may be woken. It is false while the thread lingers. */
  private volatile boolean parked;

  private volatile boolean closing;
  private volatile Throwable failure;

  /**
   * Creates a driver whose thread inherits the connector's logging context from the calling thread.
   *
   * @param linger supplies the minimum average time between two cycles in nanoseconds; it is read
   *     after each cycle, and does not apply if more work is due at once
   */
  public Driver(String name, LongSupplier linger) {
    this.linger = linger;
    String value = MDC.get(CONTEXT);
    context = value == null ? Map.of() : Map.of(CONTEXT, value);
    thread = new Thread(this::run, name);
    thread.setDaemon(true);
  }

  /** Returns the number of running drivers per CPU in this process. */
  public static double runningPerCpu() {
    return (double) RUNNING.get() / CPUS;
  }

  public void start(Work cycleWork) {
    work = cycleWork;
    thread.start();
  }

  /** Queues an event for the driver thread. The event may never run if the endpoint closes. */
  public void post(Event event) {
    events.add(event);
    wake();
  }

  /** Requests another cycle. Any thread may call this. */
  public void wake() {
    if (!wakeRequested) {
      wakeRequested = true;
      if (parked) {
        LockSupport.unpark(thread);
      }
    }
  }

  /** Returns the exception that ended the thread, or null. */
  public Throwable failure() {
    return failure;
  }

  public boolean closing() {
    return closing;
  }

  /** Stops the thread, and waits up to {@link #CLOSE_MILLIS} for it to end. */
  public void close() {
    closing = true;
    wake();
    try {
      thread.join(CLOSE_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (thread.isAlive()) {
      LOG.warn("{} did not stop in time", thread.getName());
    }
  }

  private void run() {
    context.forEach(MDC::put);
    Throwable cause = null;
    RUNNING.incrementAndGet();
    try {
      while (!closing) {
        sleep(cycle());
      }
    } catch (RuntimeException | Error e) {
      LOG.error("{} failed; the endpoint is closed", thread.getName(), e);
      cause = e;
      failure = e;
    } finally {
      RUNNING.decrementAndGet();
      work.stop(cause);
    }
  }

  private long cycle() {
    wakeRequested = false;
    long now = System.nanoTime();
    for (int i = 0; i < MAX_EVENTS; i++) {
      Event event = events.poll();
      if (event == null) {
        break;
      }
      event.run(now);
    }
    long idle = work.run(now);
    return events.isEmpty() ? idle : 0;
  }

  private void sleep(long nanos) {
    if (nanos <= 0) {
      return;
    }
    long lingerNanos = linger.getAsLong();
    long left = Math.max(nanos, lingerNanos);
    if (idleCreditNanos >= lingerNanos) {
      idleCreditNanos -= lingerNanos;
    } else {
      linger(lingerNanos);
      left -= lingerNanos;
    }
    parked = true;
    if (!wakeRequested && left > 0) {
      long start = System.nanoTime();
      LockSupport.parkNanos(this, Math.min(left, TimeUnit.MINUTES.toNanos(1)));
      long idle = System.nanoTime() - start;
      idleCreditNanos = Math.min(MAX_BURST_CYCLES * lingerNanos, idleCreditNanos + idle);
    }
    parked = false;
  }

  /** Sleeps for the whole time, even if an unpark permit is left over from an earlier wake-up. */
  private void linger(long nanos) {
    long end = System.nanoTime() + nanos;
    for (long left = nanos; left > 0; left = end - System.nanoTime()) {
      LockSupport.parkNanos(this, left);
    }
  }
}
