package io.picsou.rsm.etcd.mirror;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.internal.lease.KeyLease;
import io.picsou.rsm.etcd.internal.records.MirrorCheckpoint;
import io.picsou.rsm.etcd.internal.write.ChangeSet;
import io.picsou.rsm.etcd.keys.Page;
import io.picsou.rsm.etcd.keys.SideBySide;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/**
 * Compares the keys of the target with those of the source at one revision, part by part. Not
 * thread-safe.
 */
final class RangeSynchronizer implements AutoCloseable {
  /** How large the changes of one transaction become. */
  private static final long FULL_BYTES = 512 << 10;

  private final ClusterClient source;
  private final SourceTtls sourceTtls;

  /** Keys share leases, and a copy reads a page again after each interruption. */
  private final Cache<Long, Long> knownTtls =
      CacheBuilder.newBuilder()
          .maximumSize(100_000)
          .expireAfterWrite(Duration.ofMinutes(1))
          .build();

  private final MirrorWriter target;
  private final KeyRange range;
  private final MirrorContext control;
  private final ExecutorService sourceThread =
      Executors.newSingleThreadExecutor(MirrorContext.daemon("mirror-copy"));

  RangeSynchronizer(MirrorSettings settings, MirrorContext control, MirrorWriter target) {
    this.source = new ClusterClient(settings.source(), control, settings.range().prefix());
    this.sourceTtls = new SourceTtls(settings.source(), control);
    this.target = target;
    this.range = settings.range();
    this.control = control;
  }

  /** Whether any mirrored key has a lease at the source. */
  boolean sourceHasLeases() throws InterruptedException {
    Page.Reader pages = sourceAt(0, ByteString.EMPTY);
    Page page;
    do {
      control.checkStopped();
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
    Map<Long, Long> asked = sourceTtls.of(Sets.difference(leases, ttls.keySet()));
    knownTtls.putAll(asked);
    ttls.putAll(asked);
    return new SourcePage(page, ttls);
  }

  /** The keys of the source at a revision, from a rest on. */
  private Page.Reader sourceAt(long revision, ByteString from) {
    return source.pages(revision, from, range::carries);
  }

  /**
   * One pass over both sides, at one revision of each. It reads one page of the source while the
   * one before it is in use.
   */
  final class Pass implements AutoCloseable {
    private final Page.Reader pages;
    private final SideBySide keys;
    private Future<SourcePage> ahead;

    /** Those of the page that is being compared. */
    private Map<Long, Long> ttls = Map.of();

    Pass(MirrorCheckpoint mark) {
      this.pages = sourceAt(mark.revision().revision(), mark.copied());
      this.ahead = sourceThread.submit(() -> read(pages));
      this.keys = new SideBySide(this::nextPage, target.pages(mark.copied()));
    }

    private Page nextPage() throws InterruptedException {
      try {
        SourcePage next = ahead.get();
        ahead = next.page().last() ? null : sourceThread.submit(() -> read(pages));
        ttls = next.ttls();
        return next.page();
      } catch (ExecutionException e) {
        if (e.getCause() instanceof RuntimeException cause) {
          throw cause;
        }
        throw new RsmException("keys cannot be read", false, e.getCause());
      }
    }

    /** Adds what makes the next keys equal. Returns the rest behind them; null at the end. */
    ByteString next(ChangeSet changes) throws InterruptedException {
      BiConsumer<ByteString, Page.Item> confirm = target.confirming(changes);
      ByteString behind =
          keys.compare(
              () -> changes.bytes() >= FULL_BYTES,
              () -> {
                KeyLease lease = lease(changes);
                changes.set(
                    range.targetKey(keys.rest()), keys.sourceValue(), lease.id(), lease.created());
              },
              () -> {
                lease(changes);
                confirm.accept(range.targetKey(keys.rest()), keys.sourceItem());
              });
      control.compared(keys.takeCount(), source.keysLeft());
      return behind;
    }

    /** The lease of the current key. Its TTL is added to the changes. */
    private KeyLease lease(ChangeSet changes) {
      KeyLease lease = KeyLease.of(keys.sourceItem());
      if (lease.exists()) {
        changes.setTtl(lease.id(), ttls.getOrDefault(lease.id(), 0L));
      }
      return lease;
    }

    @Override
    public void close() {
      if (ahead != null) {
        ahead.cancel(false);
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
