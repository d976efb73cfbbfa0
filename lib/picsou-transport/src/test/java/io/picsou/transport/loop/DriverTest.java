package io.picsou.transport.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class DriverTest {
  private static final int EVENTS = 2_000;
  private static final long LINGER = 1_000_000;
  private static final long LONG_LINGER = 200_000_000;

  /** Work that is never due. */
  private static final class Idle implements Driver.Work {
    private final AtomicInteger cycles = new AtomicInteger();

    @Override
    public long run(long nowNanos) {
      cycles.incrementAndGet();
      return Long.MAX_VALUE;
    }

    @Override
    public void stop(Throwable cause) {}
  }

  /**
   * Each event is posted after the previous one has run, so some arrive while the driver lingers
   * and some while it is parked.
   */
  @Test
  void runsEveryEvent() throws InterruptedException {
    Driver driver = new Driver("test", () -> LINGER);
    driver.start(new Idle());
    for (int i = 0; i < EVENTS / 10; i++) {
      CountDownLatch done = new CountDownLatch(1);
      driver.post(now -> done.countDown());
      assertThat(done.await(10, TimeUnit.SECONDS)).isTrue();
    }
    driver.close();
    assertThat(driver.failure()).isNull();
  }

  /**
   * However slowly events are posted, they cause at most one cycle per linger time, apart from full
   * cycles.
   */
  @Test
  void batchesEventsThatArriveWhileItLingers() throws InterruptedException {
    Driver driver = new Driver("test", () -> LONG_LINGER);
    Idle work = new Idle();
    CountDownLatch done = new CountDownLatch(EVENTS);
    driver.start(work);
    long start = System.nanoTime();
    for (int i = 0; i < EVENTS; i++) {
      driver.post(now -> done.countDown());
    }
    assertThat(done.await(10, TimeUnit.SECONDS)).isTrue();
    long lingers = (System.nanoTime() - start) / LONG_LINGER;
    driver.close();
    long full = EVENTS / Driver.MAX_EVENTS;
    assertThat(work.cycles.get()).isLessThanOrEqualTo((int) (lingers + full) + 3);
  }

  @Test
  @SuppressWarnings("deprecation") // Java 17 has no replacement for Thread.getId.
  void sleepsOncePerCycleUnderALightLoad() throws InterruptedException {
    int cycles = 20;
    CountDownLatch done = new CountDownLatch(cycles);
    AtomicLong sleeps = new AtomicLong();
    Driver driver = new Driver("test", () -> LINGER);
    driver.start(
        new Driver.Work() {
          @Override
          public long run(long nowNanos) {
            if (done.getCount() == 1) {
              long thread = Thread.currentThread().getId();
              sleeps.set(
                  ManagementFactory.getThreadMXBean().getThreadInfo(thread).getWaitedCount());
            }
            done.countDown();
            return 3 * LINGER;
          }

          @Override
          public void stop(Throwable cause) {}
        });
    assertThat(done.await(10, TimeUnit.SECONDS)).isTrue();
    driver.close();
    assertThat(sleeps.get()).isBetween(cycles - 1L, cycles + 5L);
  }

  @Test
  void runsEventsWithoutALingerTime() throws InterruptedException {
    Driver driver = new Driver("test", () -> 0);
    driver.start(new Idle());
    CountDownLatch done = new CountDownLatch(EVENTS);
    for (int i = 0; i < EVENTS; i++) {
      driver.post(now -> done.countDown());
    }
    assertThat(done.await(10, TimeUnit.SECONDS)).isTrue();
    driver.close();
  }

  @Test
  void countsRunningDrivers() throws InterruptedException {
    CountDownLatch running = new CountDownLatch(1);
    Driver driver = new Driver("test", () -> LINGER);
    driver.start(new Idle());
    driver.post(now -> running.countDown());
    assertThat(running.await(10, TimeUnit.SECONDS)).isTrue();
    double with = Driver.runningPerCpu();
    assertThat(with).isPositive();
    driver.close();
    assertThat(Driver.runningPerCpu()).isLessThan(with);
  }
}
