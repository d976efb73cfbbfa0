package io.picsou.standby.mirror;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.client.scan.MergeCursor;
import io.picsou.etcd.replication.lease.LeaseLedger;
import io.picsou.etcd.replication.records.MirrorCheckpoint;
import io.picsou.etcd.replication.write.ChangeSet;
import io.picsou.etcd.replication.write.RangeDiff;
import io.picsou.rsm.RsmException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;

/**
 * Computes the changes that make the target's keys equal to those of the source at one revision,
 * one batch at a time. Not thread-safe.
 */
final class RangeSynchronizer implements AutoCloseable {
  /** A batch ends at this size if the writer allows that. Its last value can exceed the size. */
  private static final long LARGE_BATCH_BYTES = 1 << 20;

  private final ClusterClient source;
  private final SourceTtls sourceTtls;

  /**
   * TTLs by lease ID. Cached because keys share leases, and because each new pass reads a page
   * again.
   */
  private final Cache<Long, Long> knownTtls =
      CacheBuilder.newBuilder()
          .maximumSize(100_000)
          .expireAfterWrite(Duration.ofMinutes(1))
          .build();

  private final MirrorWriter target;
  private final KeyRange range;
  private final MirrorContext context;
  private final ExecutorService sourceThread =
      Executors.newSingleThreadExecutor(MirrorContext.daemonThreads("mirror-copy"));

  RangeSynchronizer(MirrorSettings settings, MirrorContext context, MirrorWriter target) {
    this.source = new ClusterClient(settings.source(), context, settings.range().prefix());
    this.sourceTtls = new SourceTtls(settings.source(), context);
    this.target = target;
    this.range = settings.range();
    this.context = context;
  }

  /** Returns whether any mirrored key has a lease at the source. */
  boolean sourceHasLeases() throws InterruptedException {
    Page.Reader pages = sourceAt(0, ByteString.EMPTY);
    Page page;
    do {
      context.checkStopped();
      page = pages.next();
      if (page.items().stream().anyMatch(Page.Item::leased)) {
        return true;
      }
    } while (!page.last());
    return false;
  }

  /** A page of the source, and the TTLs of the leases in it. */
  private record SourcePage(Page page, Map<Long, Long> ttls) {}

  private SourcePage read(Page.Reader pages) throws InterruptedException {
    Page page = pages.next();
    Set<Long> leases =
        page.items().stream()
            .filter(Page.Item::leased)
            .map(Page.Item::lease)
            .collect(Collectors.toSet());
    Map<Long, Long> ttls = new HashMap<>(knownTtls.getAllPresent(leases));
    Map<Long, Long> fetched = sourceTtls.of(Sets.difference(leases, ttls.keySet()));
    knownTtls.putAll(fetched);
    ttls.putAll(fetched);
    return new SourcePage(page, ttls);
  }

  /**
   * Reads the source at a revision (0 for the current one), from a key suffix onwards. A suffix is
   * a key without the mirrored prefix. Only one reader may be in use at a time.
   */
  private Page.Reader sourceAt(long revision, ByteString from) {
    return source.pages(revision, from, range::containsSuffix);
  }

  /**
   * One pass over both clusters, each at a fixed revision. It prefetches the next page of the
   * source while it compares the current one.
   */
  final class Pass implements AutoCloseable {
    private final Page.Reader pages;
    private final RangeDiff diff;

    /** The next page of the source, or null after the last one. */
    private Future<SourcePage> prefetched;

    /** The TTLs of the leases in the page that is being compared. */
    private Map<Long, Long> ttls = Map.of();

    /** Starts at the checkpoint's source revision, with the first key that is not yet copied. */
    Pass(MirrorCheckpoint checkpoint) {
      this.pages = sourceAt(checkpoint.revision().revision(), checkpoint.copied());
      this.prefetched = sourceThread.submit(() -> read(pages));
      MergeCursor cursor =
          new MergeCursor(this::nextPage, target.pages(checkpoint.copied(), target.revision()));
      this.diff =
          new RangeDiff(
              cursor,
              range.toPrefix(),
              /* mustKeep= */ targetOnlyKey -> false,
              lease -> ttls.getOrDefault(lease, 0L));
    }

    /**
     * Returns the next source page, and records its newest unleased key in the target's history.
     */
    private Page nextPage() throws InterruptedException {
      try {
        SourcePage next = prefetched.get();
        prefetched = next.page().last() ? null : sourceThread.submit(() -> read(pages));
        ttls = next.ttls();
        next.page().items().stream()
            .filter(each -> !each.leased())
            .mapToLong(Page.Item::created)
            .max()
            .ifPresent(created -> target.setHistory(target.history().afterCopy(created)));
        return next.page();
      } catch (ExecutionException e) {
        if (e.getCause() instanceof RuntimeException cause) {
          throw cause;
        }
        throw new RsmException("keys cannot be read", /* retriable= */ false, e.getCause());
      }
    }

    /**
     * Adds one batch of changes to {@code changes}, without applying them. Returns the key suffix
     * at which to continue, or null at the end of the range.
     */
    ByteString next(ChangeSet changes) throws InterruptedException {
      LeaseLedger ledger = target.leases();
      long batchBytes = target.fits(LARGE_BATCH_BYTES) ? LARGE_BATCH_BYTES : target.maxStepBytes();
      ByteString end = diff.addNext(changes, ledger, () -> changes.bytes() >= batchBytes);
      context.recordCompared(diff.cursor().takeCount(), source.keysLeft());
      return end;
    }

    @Override
    public void close() {
      if (prefetched != null) {
        prefetched.cancel(false);
      }
    }
  }

  @Override
  public void close() {
    sourceThread.shutdownNow();
    sourceTtls.close();
    source.close();
  }
}
