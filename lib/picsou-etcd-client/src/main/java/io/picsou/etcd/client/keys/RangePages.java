package io.picsou.etcd.client.keys;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Reads one range of keys in pages. etcd can limit a response only by its number of keys, so the
 * limit adapts to the size of the previous response. After an exception, the next call requests the
 * same page again. Not thread-safe.
 */
public final class RangePages implements Page.Reader {
  private final Asker asker;
  private final int prefixBytes;
  private final Predicate<ByteString> filter;
  private final RangeRequest range;
  private final ByteString end;
  private final RangeMemory memory;
  private ByteString from;
  private RangeRequest lastRequest;

  /** Sends the range requests of a reader. */
  @FunctionalInterface
  public interface Asker {
    /**
     * Sends a request and waits for its response.
     *
     * @param next supplies the request. Call it again after a failure to get a smaller one, because
     *     the size of the response may have been the cause.
     */
    RangeResponse ask(Supplier<RangeRequest> next) throws InterruptedException;
  }

  /**
   * Creates a reader without sending a request.
   *
   * @param prefixBytes the length of the prefix to strip from all keys
   * @param filter selects keys by what follows the prefix
   * @param range the whole range, with its revision and other options
   * @param memory shared with earlier and later readers of the range
   */
  public RangePages(
      Asker asker,
      int prefixBytes,
      Predicate<ByteString> filter,
      RangeRequest range,
      RangeMemory memory) {
    this.asker = asker;
    this.prefixBytes = prefixBytes;
    this.filter = filter;
    this.range = range;
    this.end = KeyInterval.endOf(range);
    this.memory = memory;
    this.from = range.getKey();
  }

  /** Returns the next page, which can be empty even if more pages follow. */
  @Override
  public Page next() throws InterruptedException {
    RangeResponse response = asker.ask(this::request);
    memory.onResponse(response, (int) lastRequest.getLimit());
    List<Page.Item> items = new ArrayList<>(response.getKvsCount());
    for (KeyValue each : response.getKvsList()) {
      ByteString suffix = each.getKey().substring(prefixBytes);
      if (filter.test(suffix)) {
        items.add(
            new Page.Item(
                suffix,
                each.getValue(),
                each.getModRevision(),
                each.getLease(),
                each.getCreateRevision()));
      }
    }
    ByteString requestedEnd = KeyInterval.endOf(lastRequest);
    if (response.getMore()) {
      from = KeyInterval.after(response.getKvs(response.getKvsCount() - 1).getKey());
    } else {
      from = requestedEnd;
    }
    return new Page(items, !response.getMore() && requestedEnd.equals(end));
  }

  private RangeRequest request() {
    KeyInterval next = new KeyInterval(from, memory.end(from, end));
    lastRequest =
        range.toBuilder()
            .setKey(next.requestKey())
            .setRangeEnd(next.requestEnd())
            .setLimit(memory.takeLimit())
            .build();
    return lastRequest;
  }
}
