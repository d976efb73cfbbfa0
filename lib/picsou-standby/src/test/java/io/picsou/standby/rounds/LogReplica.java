package io.picsou.standby.rounds;

import io.picsou.core.entry.Frame;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.replication.apply.EtcdApplier;
import io.picsou.etcd.replication.apply.StandbyApplier;
import io.picsou.etcd.replication.read.EtcdLogReader;
import io.picsou.etcd.replication.read.EtcdReaderOptions;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.SetBackException;
import io.picsou.rsm.UnansweredException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A source that reads a member into a topic, and a sink that applies the topic to the target. */
final class LogReplica implements Instance {
  private static final Duration TICK = Duration.ofMillis(100);
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final String log;
  private final int number;
  private final EtcdConfig source;
  private final EtcdConfig target;
  private final Topic topic;
  private final LogLink link;
  private final List<String> messages = new CopyOnWriteArrayList<>();
  private final List<Thread> threads;
  private volatile boolean stop;
  private volatile Throwable failure;

  /** What a connector's task does. */
  private interface Work {
    void run() throws InterruptedException;
  }

  LogReplica(
      String log, int number, EtcdConfig source, EtcdConfig target, Topic topic, LogLink link) {
    this.log = log;
    this.number = number;
    this.source = source;
    this.target = target;
    this.topic = topic;
    this.link = link;
    this.threads = List.of(thread("source", this::read), thread("sink", this::apply));
    threads.forEach(Thread::start);
  }

  private Thread thread(String name, Work work) {
    Thread thread = new Thread(() -> run(work), name);
    thread.setDaemon(true);
    return thread;
  }

  private void run(Work work) {
    try {
      work.run();
    } catch (InterruptedException | RuntimeException | Error e) {
      failure = stop ? failure : e;
    }
  }

  private void read() throws InterruptedException {
    try (EtcdLogReader reader =
        EtcdLogReader.open(source, EtcdReaderOptions.of(log), topic.offset())) {
      if (source.provesHistory()) {
        reader.startHeartbeats(true); // They carry the anchors.
      }
      while (!stop) {
        Frame frame = reader.read(1 << 20, TICK);
        if (frame != null) {
          link.recordFrame(frame);
          topic.add(frame, reader.offset(frame.last()));
        }
      }
    }
  }

  private void apply() throws InterruptedException {
    while (!stop) {
      try (StandbyApplier applier =
          StandbyApplier.of(EtcdApplier.prepare(target, log, TIMEOUT), number)) {
        apply(applier);
      } catch (SetBackException e) {
        messages.add(e.getMessage());
      }
    }
  }

  private void apply(StandbyApplier applier) throws InterruptedException {
    int next = -1;
    while (!stop) {
      try {
        applier.keepUp();
        next = next < 0 ? topic.find(applier.applied() + 1) : next;
        Frame frame = next < 0 ? null : topic.get(next);
        if (frame == null) {
          Thread.sleep(TICK.toMillis());
        } else {
          applier.apply(frame);
          next++;
        }
      } catch (SetBackException e) {
        throw e;
      } catch (UnansweredException e) {
        Thread.sleep(TICK.toMillis());
      } catch (RsmException e) {
        if (!e.retriable()) {
          throw e;
        }
        messages.add(e.getMessage());
      }
    }
  }

  @Override
  public Throwable failure() {
    return failure;
  }

  @Override
  public List<String> messages() {
    return messages;
  }

  @Override
  public void stop() {
    stop = true;
    threads.forEach(Threads::join);
  }
}
