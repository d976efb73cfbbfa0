package io.picsou.standby.mirror;

import io.picsou.etcd.client.EtcdConfig;
import io.picsou.standby.failover.ClusterAccess;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** A mirror in a thread of its own. */
final class MirrorRun implements AutoCloseable {
  private static final MirrorOptions OPTIONS =
      new MirrorOptions(Path.of("target/rescue"), 0, false);
  private static final int LIMIT_SECONDS = 120;

  private final List<String> messages = new CopyOnWriteArrayList<>();
  private final Mirror mirror;
  private final FutureTask<Void> run;
  private volatile boolean stop;

  private MirrorRun(MirrorSettings settings, MirrorOptions options, boolean untilSynced) {
    this.mirror = new Mirror(settings, options, () -> stop, messages::add);
    this.run =
        new FutureTask<>(() -> {
          try (mirror) {
            mirror.run(untilSynced);
          }
          return null;
        });
    Thread thread = new Thread(run, "mirror");
    thread.setDaemon(true);
    thread.start();
  }

  static MirrorSettings settings(String from, String to, String prefix, String toPrefix) {
    return new MirrorSettings(
        new ClusterAccess(Map.of(EtcdConfig.ENDPOINTS, from), Map.of()),
        new ClusterAccess(Map.of(EtcdConfig.ENDPOINTS, to), Map.of()),
        prefix,
        toPrefix,
        false);
  }

  static MirrorSettings replacing(MirrorSettings settings) {
    return new MirrorSettings(
        settings.source(), settings.target(), settings.prefix(), settings.toPrefix(), true);
  }

  /** Starts a mirror that runs until it is closed. */
  static MirrorRun start(MirrorSettings settings) {
    return start(settings, OPTIONS);
  }

  static MirrorRun start(MirrorSettings settings, MirrorOptions options) {
    return new MirrorRun(settings, options, false);
  }

  /** Runs a mirror until the target has what the source has now, and returns its messages. */
  static List<String> sync(MirrorSettings settings) throws Exception {
    return sync(settings, OPTIONS);
  }

  static List<String> sync(MirrorSettings settings, MirrorOptions options) throws Exception {
    MirrorRun mirror = new MirrorRun(settings, options, true);
    mirror.await();
    return mirror.messages;
  }

  /** Waits until the mirror stops by itself, and rethrows its failure. */
  void await() throws Exception {
    try {
      run.get(LIMIT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof Exception cause) {
        throw cause;
      }
      throw e;
    }
  }

  List<String> messages() {
    return messages;
  }

  MirrorProgress progress() {
    return mirror.progress();
  }

  @Override
  public void close() throws Exception {
    stop = true;
    await();
  }
}
