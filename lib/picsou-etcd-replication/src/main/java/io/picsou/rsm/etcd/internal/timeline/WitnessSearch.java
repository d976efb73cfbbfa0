package io.picsou.rsm.etcd.internal.timeline;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.rsm.UnansweredException;
import io.picsou.rsm.etcd.EtcdCaller;
import io.picsou.rsm.etcd.keys.KeyIntervals;
import io.picsou.rsm.etcd.keys.KeyPages;
import io.picsou.rsm.etcd.keys.KeyText;
import io.picsou.rsm.etcd.keys.Page;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Finds the oldest writes after a revision that a cluster's keys still show. Not thread-safe. */
final class WitnessSearch {
  static final int MAX_WITNESSES = 128;

  /** Longer keys are left out, so that all witnesses fit into a header. */
  private static final int MAX_KEY_CHARACTERS = 256;

  private static final long SLICE_NANOS = Duration.ofSeconds(1).toNanos();
  private static final String WHAT = "looking for the first writes after a gap";

  private final EtcdCaller source;
  private final long after;
  private final Page.Reader pages;

  /** One key for each of the lowest revisions. */
  private final NavigableMap<Long, ByteString> candidates = new TreeMap<>();

  private final List<Witness> found = new ArrayList<>();
  private boolean scanned;

  WitnessSearch(EtcdCaller source, KeyIntervals keys, long after) {
    this.source = source;
    this.after = after;
    this.pages =
        new KeyPages(next -> source.range(WHAT, next.get())).at(0, keys, /* keysOnly= */ true);
  }

  /** After a retriable exception, repeating the call resumes the search. */
  List<Witness> finish() throws InterruptedException {
    long deadline = System.nanoTime() + SLICE_NANOS;
    while (!scanned || !candidates.isEmpty()) {
      if (System.nanoTime() - deadline > 0) {
        throw new UnansweredException("still " + WHAT);
      }
      if (scanned) {
        KeyValue key = source.get(WHAT, candidates.firstEntry().getValue(), 0);
        candidates.pollFirstEntry();
        if (key.getVersion() > 0) {
          found.add(Witness.of(key));
        }
      } else {
        Page page = pages.next();
        page.items().forEach(this::consider);
        scanned = page.last();
      }
    }
    return found;
  }

  private void consider(Page.Item key) {
    long revision = key.created() > after ? key.created() : key.revision();
    if (revision > after && KeyText.of(key.suffix()).length() <= MAX_KEY_CHARACTERS) {
      candidates.put(revision, key.suffix());
      if (candidates.size() > MAX_WITNESSES) {
        candidates.pollLastEntry();
      }
    }
  }
}
