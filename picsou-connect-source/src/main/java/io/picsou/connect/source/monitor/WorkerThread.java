package io.picsou.connect.source.monitor;

import java.util.Arrays;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;

/**
 * The worker's thread that polls a task and sends its records. Without inspection, this class holds
 * no reference to the thread, and all of its questions have the answer false. Thread-safe.
 *
 * <p>The worker's producer waits for a missing partition, and retries an oversized batch, without a
 * time limit. The worker does not poll meanwhile, so the task cannot throw, and the REST API
 * reports it as RUNNING. Reading the thread's stack and interrupting it is the only way to fail the
 * task.
 */
public final class WorkerThread {
  private final boolean inspection;
  private volatile Thread thread;

  public WorkerThread(boolean inspection) {
    this.inspection = inspection;
  }

  /** Records that the calling thread is the worker's. */
  public void register() {
    thread = inspection ? Thread.currentThread() : null;
  }

  /** Returns true if the thread waits in the producer for a topic or a partition to appear. */
  public boolean awaitsMetadata() {
    return producerMethods().anyMatch("waitOnMetadata"::equals);
  }

  /**
   * Interrupts the thread and returns true if it is in the producer, which then fails the task.
   * Elsewhere, as in a pause, the worker would treat the interrupt as a normal stop.
   */
  public boolean interruptIfInProducer() {
    boolean inProducer = producerMethods().findAny().isPresent();
    if (inProducer) {
      thread.interrupt();
    }
    return inProducer;
  }

  private Stream<String> producerMethods() {
    return Stream.ofNullable(thread)
        .flatMap(worker -> Arrays.stream(worker.getStackTrace()))
        .filter(frame -> frame.getClassName().equals(KafkaProducer.class.getName()))
        .map(StackTraceElement::getMethodName);
  }
}
