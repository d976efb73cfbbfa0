package io.picsou.connect.source.algorand;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.CommittedLogReader;
import io.picsou.rsm.LogPosition;
import io.picsou.rsm.RsmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Reads the blocks of an Algorand network: entry k is round {@code algorand.base.round + k}, its
 * payload the block as the node stores it. Each block is checked by a {@link ChainVerifier}.
 */
final class AlgorandLogReader implements CommittedLogReader {
  private final long base;
  private final ChainVerifier chain;
  private final BlockFetcher blocks;

  /** The offset metadata of each entry in the frame that was returned last. */
  private final List<Map<String, String>> marks = new ArrayList<>();

  private long first;
  private RsmException deferredError;

  AlgorandLogReader(AlgorandConfig config, LogPosition after) {
    this.base = config.baseRound();
    this.chain = new ChainVerifier(config.endpoint().toString(), base + after.sequence(), after);
    this.blocks = new BlockFetcher(config, chain);
  }

  @Override
  public Frame read(int maxBytes, Duration timeout) throws InterruptedException {
    List<Entry> run = new ArrayList<>();
    marks.clear();
    long bytes = 0;
    Block block = next(timeout);
    while (block != null) {
      run.add(Entry.of(block.round() - base, block.payload()));
      marks.add(chain.marks());
      bytes += block.payload().length;
      block = bytes < maxBytes ? next(Duration.ZERO) : null;
    }
    if (run.isEmpty()) {
      throwDeferredError();
      return null;
    }
    first = run.get(0).sequence();
    return Frame.of(run);
  }

  /**
   * Returns the next block, or null. An error is deferred until the blocks before it have been
   * returned.
   */
  private Block next(Duration timeout) throws InterruptedException {
    if (deferredError != null) {
      return null;
    }
    try {
      return blocks.next(timeout);
    } catch (RsmException e) {
      deferredError = e;
      return null;
    }
  }

  private void throwDeferredError() {
    RsmException found = deferredError;
    if (found != null) {
      deferredError = found.retriable() ? null : found;
      throw found;
    }
  }

  @Override
  public String outage() {
    return blocks.outage();
  }

  @Override
  public Map<String, String> marks(long sequence) {
    return marks.get((int) (sequence - first));
  }

  @Override
  public void close() {
    blocks.close();
  }
}
