package io.picsou.standby.rounds;

import io.picsou.standby.failover.ClusterAccess;
import io.picsou.standby.mirror.Mirror;
import io.picsou.standby.mirror.MirrorOptions;
import io.picsou.standby.mirror.MirrorSettings;
import io.picsou.standby.rounds.History.Revision;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/** Instances of {@code picsou mirror}. */
final class MirrorLink extends Link {
  private static final MirrorOptions OPTIONS =
      new MirrorOptions(Path.of("target/rescue"), 0, false);
  private static final String CHECKPOINT_PREFIX = Range.RESERVED_PREFIX + "mirror/";

  MirrorLink(Site from, Site to, Range range) {
    super(from, to, range);
  }

  @Override
  Instance open(int number, Map<String, String> target, boolean replaces) {
    return new Run(
        new MirrorSettings(
            new ClusterAccess(from.settings(Access.READER, from.cluster.endpoints()), Map.of()),
            new ClusterAccess(target, Map.of()),
            range.prefix(),
            range.prefix(),
            replaces));
  }

  @Override
  String readablePrefix() {
    return range.prefix();
  }

  @Override
  boolean isCopyComplete(Revision revision) {
    String checkpoint = revision.changes().get(CHECKPOINT_PREFIX + range.prefix());
    return checkpoint != null && !checkpoint.contains(" copied=<");
  }

  @Override
  boolean hasConflict(TargetCheck check) {
    return !check.conflictingKeys().isEmpty();
  }

  @Override
  boolean mayStop(TargetCheck check) {
    return !check.foreignWrites().isEmpty();
  }

  private static final class Run implements Instance {
    private final List<String> messages = new CopyOnWriteArrayList<>();
    private final Thread thread;
    private volatile boolean stop;
    private volatile Throwable failure;

    Run(MirrorSettings settings) {
      thread = new Thread(() -> run(settings), "mirror");
      thread.setDaemon(true);
      thread.start();
    }

    private void run(MirrorSettings settings) {
      try (Mirror mirror = new Mirror(settings, OPTIONS, () -> stop, messages::add)) {
        mirror.run(false);
        failure = stop ? null : new AssertionError("the mirror has stopped without an error");
      } catch (InterruptedException | RuntimeException | Error e) {
        failure = e;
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
      Threads.join(thread);
    }
  }
}
