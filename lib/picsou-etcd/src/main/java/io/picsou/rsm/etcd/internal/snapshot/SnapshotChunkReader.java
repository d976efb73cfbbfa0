package io.picsou.rsm.etcd.internal.snapshot;

import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.UnansweredException;
import io.picsou.rsm.etcd.EtcdRequests;
import io.picsou.rsm.etcd.LostPlaceException;
import io.picsou.rsm.etcd.internal.lease.LeaseHeaders;
import io.picsou.rsm.etcd.keys.KeyIntervals;
import io.picsou.rsm.etcd.keys.KeyPages;
import io.picsou.rsm.etcd.keys.Pace;
import io.picsou.rsm.etcd.keys.RangeMemory;
import io.picsou.rsm.etcd.keys.TimeLeft;
import io.picsou.rsm.etcd.snapshot.Marker;
import io.picsou.rsm.etcd.snapshot.PartCutter;
import io.picsou.rsm.etcd.snapshot.SnapshotPart;
import java.time.Duration;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the keys that belong to markers, and says now and then how long that still takes. Not
 * thread-safe.
 */
final class SnapshotChunkReader {
  /** A little more than a part takes, so that one page is enough for most. */
  private static final int PAGE_BYTES = 300 << 10;

  /** How long a member may lack a revision that its watch has shown. */
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  private static final Logger LOG = LoggerFactory.getLogger(SnapshotChunkReader.class);
  private static final long TELL_NANOS = Duration.ofSeconds(10).toNanos();

  private final Pace pace = new Pace();
  private final KeyPages pages = new KeyPages(this::ask, new RangeMemory(PAGE_BYTES));
  private final EtcdRequests requests;
  private final String rsmId;
  private final KeyIntervals carried;
  private PartCutter cutter;
  private long cutterRevision;

  /** The request whose answer has not come yet. */
  private RangeRequest asked;

  private long askedNanos;

  /** Since when the member does not know the revision; 0 if it does. */
  private long futureSinceNanos;

  /** Null if the snapshot under way began before this replica. */
  private TimeLeft time;

  private long toldNanos;

  SnapshotChunkReader(EtcdRequests requests, String rsmId, KeyIntervals carried) {
    this.requests = requests;
    this.rsmId = rsmId;
    this.carried = carried;
  }

  /** Forgets what was begun. */
  void reset() {
    cutter = null;
    asked = null;
  }

  /**
   * The part of a marker. If a call throws a retriable exception, the same call goes on later.
   *
   * @return null if it has none
   * @throws LostPlaceException if its revision was compacted
   */
  SnapshotPart part(long revision, Marker marker, boolean withLeases) throws InterruptedException {
    if (marker.isEnd()) {
      return null;
    }
    if (cutter == null || cutterRevision != revision) {
      asked = null;
      int leaseBytes = withLeases ? LeaseHeaders.BYTES_PER_KEY : 0;
      cutter = new PartCutter(carried, marker, leaseBytes, keys -> pages.at(revision, keys, false));
      cutterRevision = revision;
    }
    SnapshotPart part = cutter.cut();
    cutter = null;
    return part;
  }

  /** The entry of a marker was read; its part is null behind the last one. */
  void passed(Marker marker, SnapshotPart part) {
    long now = System.nanoTime();
    if (marker.isFirst()) {
      time = new TimeLeft(now);
      toldNanos = now;
    }
    if (part == null || time == null) {
      return;
    }
    time.done(part.items().size());
    String left = time.text(pages.keysLeft(), now);
    if (now - toldNanos >= TELL_NANOS && left != null) {
      LOG.info("log {} has a snapshot under way: {}", rsmId, left);
      toldNanos = now;
    }
  }

  /** A watch may show a revision a moment before it can be read. */
  private boolean comesSoon() {
    long now = System.nanoTime();
    futureSinceNanos = futureSinceNanos == 0 ? now : futureSinceNanos;
    return now - futureSinceNanos < PATIENCE.toNanos();
  }

  private RangeResponse ask(Supplier<RangeRequest> request) throws InterruptedException {
    if (asked == null) {
      asked = request.get().toBuilder().setSerializable(true).build();
      askedNanos = System.nanoTime();
    }
    try {
      RangeResponse answer = requests.range("reading keys", asked);
      asked = null;
      futureSinceNanos = 0;
      Thread.sleep(pace.rest(System.nanoTime() - askedNanos).toMillis());
      return answer;
    } catch (RsmException e) {
      asked = e instanceof UnansweredException ? asked : null;
      boolean soon = e instanceof LostPlaceException lost && lost.isAhead() && comesSoon();
      throw soon ? new RsmException(e.getMessage(), true, e) : e;
    }
  }
}
