package io.picsou.rsm.etcd.mirror;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.LostPlaceException;
import io.picsou.rsm.etcd.internal.failover.Standbys;
import io.picsou.rsm.etcd.internal.records.MirrorCheckpoint;
import io.picsou.rsm.etcd.keys.KeyInterval;
import io.picsou.rsm.etcd.keys.KeyText;
import io.picsou.rsm.etcd.keys.ReservedKeys;
import io.picsou.rsm.etcd.keys.SideBySide;
import io.picsou.rsm.etcd.snapshot.Marker;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Compares both clusters key by key. The mark says which revision of the source the target shows,
 * so the answer is true while the mirror runs, and includes what others wrote to the target. Not
 * thread-safe.
 */
public final class MirrorCheck implements AutoCloseable {
  /** How long to wait for a newer mark if the source has compacted the revision of this one. */
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private static final ByteString MARKS =
      ByteString.copyFromUtf8(EtcdConfig.DEFAULT_APPLIED_PREFIX);
  private static final ByteString MARKERS =
      MARKS.concat(ByteString.copyFromUtf8(ReservedKeys.MARKERS));

  /** Of a log that never had a snapshot, entry 1 is revision 2. */
  private static final long FIRST_SHIFT = -1;

  private static final long PAUSE_MILLIS = 200;
  private static final long NOTE_KEYS = 1_000;

  private final KeyRange range;
  private final MirrorContext control;
  private final ClusterClient source;
  private final ClusterClient target;

  /** Of the source, as the target shows it. */
  private volatile long revision;

  private long targetRevision;
  private ByteString compared = ByteString.EMPTY;
  private long keys;

  /**
   * Prepares a comparison.
   *
   * @param stop asked often; once it is true, {@link #run} fails soon
   */
  public MirrorCheck(MirrorSettings settings, BooleanSupplier stop) {
    settings.check();
    this.range = settings.range();
    this.control = new MirrorContext(stop, line -> {});
    this.source = new ClusterClient(settings.source(), control, range.prefix());
    this.target = new ClusterClient(settings.target(), control, range.toPrefix());
  }

  /**
   * Compares all keys.
   *
   * @param differences takes each key that is not the same, in order
   * @throws RsmException if there is no true answer at present, with the reason
   * @throws CancellationException if it was told to stop
   */
  public void run(Consumer<Difference> differences) throws InterruptedException {
    readPlace();
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (true) {
      long before = keys;
      try {
        compare(differences);
        return;
      } catch (LostPlaceException e) {
        deadline = keys > before ? System.nanoTime() + PATIENCE.toNanos() : deadline;
        pause(
            deadline,
            "revision %d of the source, which the target shows, is compacted, and no mirror is running"
                .formatted(revision()));
        readPlace();
      }
    }
  }

  /** How many keys were compared. */
  public long keys() {
    return keys;
  }

  /** The revision of the source that was compared last. */
  public long revision() {
    return revision;
  }

  /** How many keys and how much time are left, in words; null if that is not known. */
  public String left() {
    return control.remainingText();
  }

  private void readPlace() throws InterruptedException {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    for (String why = findPlace(); why != null; why = findPlace()) {
      pause(deadline, why);
    }
  }

  /** Finds which revision of the source the target shows. Returns why it shows none; else null. */
  private String findPlace() throws InterruptedException {
    RangeRequest key = RangeRequest.newBuilder().setKey(range.checkpointKey()).build();
    RangeResponse answer = target.range("reading the checkpoint", key);
    targetRevision = answer.getHeader().getRevision();
    KeyValue stored = answer.getKvsCount() == 0 ? KeyValue.getDefaultInstance() : answer.getKvs(0);
    MirrorCheckpoint mark = MirrorWriter.parse(stored, range);
    List<KeyValue> sinks =
        Standbys.sinkCheckpoints(target, EtcdConfig.DEFAULT_APPLIED_PREFIX, targetRevision);
    if (mark == null || hasTakenOver(sinks, stored)) {
      revision = shownBySink(sinks);
      return revision > 0 ? null : "the sink is still applying a snapshot";
    }
    if (!mark.complete()) {
      throw RsmException.fatal(
          "the mirror is still copying: wait for it, or run it with --until-synced");
    }
    revision = mark.revision().revision();
    return mark.partial()
        ? "the target has only a part of a large transaction, and no mirror is running"
        : null;
  }

  /** Releases without fences left a mirror's checkpoint behind when a sink took over. */
  private static boolean hasTakenOver(List<KeyValue> sinks, KeyValue mirror) {
    return mirror.getKey().equals(ReservedKeys.MIRRORS)
        && sinks.stream().anyMatch(each -> each.getCreateRevision() > mirror.getModRevision());
  }

  /** The source revision that a sink has replicated; 0 while it applies a snapshot. */
  private long shownBySink(List<KeyValue> marks) throws InterruptedException {
    if (marks.size() != 1) {
      throw RsmException.fatal(
          marks.isEmpty()
              ? "there is no mirror in these keys of the target, and no sink writes to it: it is not a standby"
              : "several sinks write to the target, but only a single log can be compared");
    }
    long sequence = Long.parseLong(marks.get(0).getValue().toStringUtf8());
    ByteString log = marks.get(0).getKey().substring(MARKS.size());
    KeyValue found = source.get("reading the snapshot marker", MARKERS.concat(log), 0);
    if (found.getVersion() == 0) {
      return sequence - FIRST_SHIFT;
    }
    if (!Marker.isMarker(found.getValue())) {
      return 0;
    }
    Marker marker = Marker.parse(found.getValue());
    long shown = sequence - marker.shift();
    return marker.isEnd() && shown >= found.getModRevision() ? shown : 0;
  }

  /** Goes on behind the last key that was compared. */
  private void compare(Consumer<Difference> differences) throws InterruptedException {
    SideBySide both =
        new SideBySide(
            source.pages(revision, compared, range::containsSuffix),
            target.pages(targetRevision, compared, range::containsSuffix));
    while (both.advance()) {
      control.checkStopped();
      if (!both.same()) {
        String key = KeyText.of(range.targetKey(both.rest()));
        differences.accept(new Difference(key, kind(both)));
      }
      keys++;
      if (keys % NOTE_KEYS == 0) {
        control.recordCompared(NOTE_KEYS, source.keysLeft());
      }
      compared = KeyInterval.after(both.rest());
    }
  }

  private static Difference.Kind kind(SideBySide both) {
    if (both.targetValue() == null) {
      return Difference.Kind.MISSING;
    }
    return both.sourceValue() == null ? Difference.Kind.EXTRA : Difference.Kind.OTHER_VALUE;
  }

  private void pause(long deadline, String reason) throws InterruptedException {
    control.checkStopped();
    if (System.nanoTime() - deadline > 0) {
      throw RsmException.fatal("cannot compare: " + reason);
    }
    Thread.sleep(PAUSE_MILLIS);
  }

  @Override
  public void close() {
    source.close();
    target.close();
  }
}
