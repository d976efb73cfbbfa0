package io.picsou.rsm.etcd.mirror;

import com.google.protobuf.ByteString;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.Changes;
import io.picsou.rsm.etcd.internal.failover.Mark;
import io.picsou.rsm.etcd.keys.Page;
import io.picsou.rsm.etcd.keys.SideBySide;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Compares the keys of the target with those of the source at one revision, part by part. Not
 * thread-safe.
 */
final class Copy implements AutoCloseable {
  /** How large the changes of one transaction become. */
  private static final long FULL_BYTES = 512 << 10;

  private final Cluster source;
  private final Target target;
  private final KeyRange range;
  private final Control control;
  private final ExecutorService sourceThread =
      Executors.newSingleThreadExecutor(Control.daemon("mirror-copy"));

  Copy(MirrorSettings settings, Control control, Target target) {
    this.source = new Cluster(settings.source(), control, settings.range().prefix());
    this.target = target;
    this.range = settings.range();
    this.control = control;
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
    private Future<Page> ahead;

    Pass(Mark mark) {
      this.pages = sourceAt(mark.revision().revision(), mark.copied());
      this.ahead = sourceThread.submit(pages::next);
      this.keys = new SideBySide(this::nextPage, target.pages(mark.copied()));
    }

    private Page nextPage() throws InterruptedException {
      try {
        Page page = ahead.get();
        ahead = page.last() ? null : sourceThread.submit(pages::next);
        return page;
      } catch (ExecutionException e) {
        if (e.getCause() instanceof RuntimeException cause) {
          throw cause;
        }
        throw new RsmException("keys cannot be read", false, e.getCause());
      }
    }

    /** Adds what makes the next keys equal. Returns the rest behind them; null at the end. */
    ByteString next(Changes changes) throws InterruptedException {
      ByteString behind =
          keys.compare(
              () -> changes.bytes() >= FULL_BYTES,
              () -> changes.set(range.targetKey(keys.rest()), keys.sourceValue()));
      control.compared(keys.takeCount(), source.keysLeft());
      return behind;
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
    source.close();
  }
}
