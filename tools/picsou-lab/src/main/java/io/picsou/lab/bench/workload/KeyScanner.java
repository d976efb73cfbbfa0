package io.picsou.lab.bench.workload;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Predicate;

/** Reads the keys and values of a cluster in key order, one page at a time. Not thread-safe. */
public final class KeyScanner {

  private static final int PAGE_KEYS = 500;

  /** Only this many differences are described individually. */
  private static final int MAX_DESCRIBED = 3;

  private static final ByteString NO_END = ByteString.copyFrom(new byte[1]);

  private final EtcdClient client;
  private final long revision;
  private final ByteString end;
  private final Predicate<ByteString> included;
  private final Deque<KeyValue> page = new ArrayDeque<>();
  private ByteString next;
  private boolean more = true;

  /**
   * Prepares a scan.
   *
   * @param revision the revision to read, or 0 for the current one
   * @param skippedPrefix the prefix of the keys to skip, such as the appliers' checkpoints
   */
  public KeyScanner(EtcdClient client, long revision, String skippedPrefix) {
    this.client = client;
    this.revision = revision;
    this.next = NO_END;
    this.end = NO_END;
    ByteString skipped = ByteString.copyFromUtf8(skippedPrefix);
    this.included = key -> !key.startsWith(skipped);
  }

  /** Prepares a scan of the current keys in a range, whose end is exclusive. */
  KeyScanner(EtcdClient client, ByteString first, ByteString end) {
    this.client = client;
    this.revision = 0;
    this.next = first;
    this.end = end;
    this.included = key -> true;
  }

  /** Returns the next key, or null after the last one. */
  KeyValue next() {
    while (page.isEmpty() && more) {
      fetch();
    }
    return page.poll();
  }

  private void fetch() {
    RangeResponse response =
        client.range(
            RangeRequest.newBuilder()
                .setKey(next)
                .setRangeEnd(end)
                .setRevision(revision)
                .setLimit(PAGE_KEYS)
                .build());
    response.getKvsList().stream().filter(kv -> included.test(kv.getKey())).forEach(page::add);
    more = response.getMore();
    if (more) {
      next = response.getKvs(response.getKvsCount() - 1).getKey().concat(NO_END);
    }
  }

  /** Scans two clusters and describes their differences. The list is empty if they are equal. */
  public static List<String> differences(KeyScanner expected, KeyScanner found) {
    List<String> descriptions = new ArrayList<>();
    long count = 0;
    KeyValue left = expected.next();
    KeyValue right = found.next();
    while (left != null || right != null) {
      int order = order(left, right);
      if (order != 0 || !Objects.equals(left.getValue(), right.getValue())) {
        count++;
        if (count <= MAX_DESCRIBED) {
          descriptions.add(describe(order, order <= 0 ? left : right));
        }
      }
      left = order <= 0 ? expected.next() : left;
      right = order >= 0 ? found.next() : right;
    }
    if (count > MAX_DESCRIBED) {
      descriptions.add(String.format(Locale.ROOT, "%,d keys differ in all", count));
    }
    return descriptions;
  }

  private static int order(KeyValue left, KeyValue right) {
    if (left == null || right == null) {
      return left == null ? 1 : -1;
    }
    return ByteString.unsignedLexicographicalComparator().compare(left.getKey(), right.getKey());
  }

  private static String describe(int order, KeyValue kv) {
    String key = kv.getKey().toStringUtf8();
    if (order == 0) {
      return "key " + key + " has another value";
    }
    return "key " + key + (order < 0 ? " is missing" : " should not be there");
  }
}
