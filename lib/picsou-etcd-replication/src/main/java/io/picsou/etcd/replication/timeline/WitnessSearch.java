package io.picsou.etcd.replication.timeline;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.picsou.common.Timer;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.KeyPages;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.etcd.client.keys.Page;
import io.picsou.rsm.UnansweredException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Finds the oldest writes after a revision that a cluster's keys still show. Not thread-safe. */
final class WitnessSearch {
  static final int MAX_WITNESSES = 256;

  /**
   * Each of this many revisions gets a witness. Later ones share theirs, so that the witnesses also
   * span the anchors of a busy cluster.
   */
  private static final int DENSE_REVISIONS = 128;

  private static final int WITNESSES_PER_DOUBLING = 32;

  /** Longer keys are left out, so that all witnesses fit into a header. */
  private static final int MAX_KEY_CHARACTERS = 256;

  /**
   * The snapshot waits for the search, so that leaves out the keys which it has not scanned in this
   * time.
   */
  private static final long SCAN_NANOS = Duration.ofSeconds(15).toNanos();

  private static final Duration SLICE = Duration.ofSeconds(1);
  private static final String WHAT = "looking for the first writes after a gap";

  private final EtcdCaller source;
  private final long after;
  private final Page.Reader pages;

  /** The keys to read, by the distance of their revision from {@link #after}. */
  private final NavigableMap<Long, ByteString> candidates = new TreeMap<>();

  private final List<String> found = new ArrayList<>();
  private long scanNanos;
  private boolean isScanned;

  WitnessSearch(EtcdCaller source, KeyIntervals keys, long after) {
    this.source = source;
    this.after = after;
    this.pages =
        new KeyPages(next -> source.range(WHAT, next.get())).at(0, keys, /* keysOnly= */ true);
  }

  /**
   * Returns the witnesses in their stored form. After a retriable exception, repeating the call
   * resumes the search.
   */
  List<String> finish() throws InterruptedException {
    Timer deadline = Timer.start(SLICE);
    while (!isScanned || !candidates.isEmpty()) {
      if (deadline.isExpired()) {
        throw new UnansweredException("still " + WHAT);
      }
      if (isScanned) {
        readCandidate();
      } else {
        scanPage();
      }
    }
    return found;
  }

  private void scanPage() throws InterruptedException {
    long start = System.nanoTime();
    try {
      Page page = pages.next();
      page.items().forEach(this::consider);
      isScanned = page.last();
    } finally {
      scanNanos += System.nanoTime() - start;
      isScanned |= scanNanos > SCAN_NANOS;
    }
  }

  private void consider(Page.Item key) {
    long distance = (key.created() > after ? key.created() : key.revision()) - after;
    if (distance > 0 && KeyText.of(key.suffix()).length() <= MAX_KEY_CHARACTERS) {
      long step =
          distance < DENSE_REVISIONS ? 1 : Long.highestOneBit(distance) / WITNESSES_PER_DOUBLING;
      candidates.put(distance - distance % step, key.suffix());
      if (candidates.size() > MAX_WITNESSES) {
        candidates.pollLastEntry();
      }
    }
  }

  private void readCandidate() throws InterruptedException {
    RangeResponse response =
        source.range(
            WHAT, RangeRequest.newBuilder().setKey(candidates.firstEntry().getValue()).build());
    candidates.pollFirstEntry();
    for (KeyValue key : response.getKvsList()) {
      found.add(Witness.of(key, response.getHeader().getRevision()).toString());
    }
  }
}
