package io.picsou.rsm.etcd.keys;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Reads a range of keys. etcd limits an answer by its number of keys only, so that number follows
 * the size of the last answer. After an exception the same page may be asked for again. Not
 * thread-safe.
 */
public final class RangePages implements Page.Reader {
  private final Asker asker;
  private final int prefixBytes;
  private final Predicate<ByteString> carried;
  private final RangeRequest range;
  private final ByteString end;
  private final RangeMemory memory;
  private ByteString from;
  private RangeRequest asked;

  /** Whoever has the answers. */
  @FunctionalInterface
  public interface Asker {
    /**
     * Waits for an answer.
     *
     * @param next gives another request after a failure, which may have been due to the request
     */
    RangeResponse ask(Supplier<RangeRequest> next) throws InterruptedException;
  }

  /** As the other constructor, for a range that was not read before. */
  public RangePages(
      Asker asker, int prefixBytes, Predicate<ByteString> carried, RangeRequest range) {
    this(asker, prefixBytes, carried, range, new RangeMemory());
  }

  /**
   * Prepares to read; nothing is asked for yet.
   *
   * @param prefixBytes what all keys begin with, which is left out of their rests
   * @param carried leaves out keys by their rest
   * @param range with revision and the like
   * @param memory what an earlier reader has learned, and a later one may want to know
   */
  public RangePages(
      Asker asker,
      int prefixBytes,
      Predicate<ByteString> carried,
      RangeRequest range,
      RangeMemory memory) {
    this.asker = asker;
    this.prefixBytes = prefixBytes;
    this.carried = carried;
    this.range = range;
    this.end = KeyInterval.endOf(range);
    this.memory = memory;
    this.from = range.getKey();
  }

  /** Some may have no items though more follow. */
  @Override
  public Page next() throws InterruptedException {
    RangeResponse answer = asker.ask(this::request);
    memory.answered(answer, (int) asked.getLimit());
    List<Page.Item> items = new ArrayList<>(answer.getKvsCount());
    for (KeyValue each : answer.getKvsList()) {
      ByteString rest = each.getKey().substring(prefixBytes);
      if (carried.test(rest)) {
        long created = each.getLease() == 0 ? 0 : each.getCreateRevision();
        items.add(
            new Page.Item(rest, each.getValue(), each.getModRevision(), each.getLease(), created));
      }
    }
    ByteString askedEnd = KeyInterval.endOf(asked);
    if (answer.getMore()) {
      from = KeyInterval.after(answer.getKvs(answer.getKvsCount() - 1).getKey());
    } else {
      from = askedEnd;
    }
    return new Page(items, !answer.getMore() && askedEnd.equals(end));
  }

  private RangeRequest request() {
    KeyInterval next = new KeyInterval(from, memory.end(from, end));
    asked =
        range.toBuilder()
            .setKey(next.requestKey())
            .setRangeEnd(next.requestEnd())
            .setLimit(memory.count())
            .build();
    return asked;
  }
}
