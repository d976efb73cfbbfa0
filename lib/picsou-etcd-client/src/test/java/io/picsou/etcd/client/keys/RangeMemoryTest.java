package io.picsou.etcd.client.keys;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Scans keys of many patterns, and counts how many keys etcd would have to walk over. */
class RangeMemoryTest {
  private static final int KEYS = 50_000;
  private static final int PAGE = 1_000;

  /** Responds to range requests as etcd does, and counts the keys that etcd would walk over. */
  private static final class Keys {
    private final List<ByteString> keys;
    private long walked;
    private int requests;

    private Keys(Stream<ByteString> keys) {
      TreeSet<ByteString> sorted = new TreeSet<>(KeyInterval.ORDER);
      keys.forEach(sorted::add);
      this.keys = new ArrayList<>(sorted);
    }

    private RangeResponse ask(Supplier<RangeRequest> next) {
      RangeRequest request = next.get();
      int first = indexOf(request.getKey());
      ByteString end = KeyInterval.endOf(request);
      int endIndex = end.isEmpty() ? keys.size() : indexOf(end);
      int last = (int) Math.min(endIndex, first + request.getLimit());
      requests++;
      walked += endIndex - first;
      return RangeResponse.newBuilder()
          .addAllKvs(keys.subList(first, last).stream().map(Keys::item).toList())
          .setCount(endIndex - first)
          .setMore(last < endIndex)
          .build();
    }

    private List<ByteString> read(KeyInterval range) throws InterruptedException {
      List<ByteString> read = new ArrayList<>();
      RangePages pages =
          new RangePages(this::ask, 0, key -> true, range.request().build(), new RangeMemory());
      Page page;
      do {
        page = pages.next();
        page.items().forEach(each -> read.add(each.suffix()));
      } while (!page.last());
      return read;
    }

    private int indexOf(ByteString key) {
      int found = Collections.binarySearch(keys, key, KeyInterval.ORDER);
      return found < 0 ? -found - 1 : found;
    }

    private static KeyValue item(ByteString key) {
      return KeyValue.newBuilder().setKey(key).build();
    }
  }

  private static Stream<ByteString> texts(IntFunction<String> name) {
    return IntStream.range(0, KEYS).mapToObj(name).map(ByteString::copyFromUtf8);
  }

  /** A few folders have nearly all keys, as in Kubernetes. */
  private static Stream<ByteString> uneven(Random random) {
    List<String> kinds = List.of("configmaps", "events", "leases/node", "pods", "secrets");
    return texts(i -> {
      int space = (int) Math.min(300, 1 / Math.pow(random.nextDouble(), 1.4));
      return String.format(
          Locale.ROOT,
          "/registry/%s/ns-%s%s/app%s-%08x-%05x",
          kinds.get(Math.min(random.nextInt(9), 4)),
          space % 3 == 0 ? "team-" : "x",
          space,
          (int) Math.min(5_000, 1 / Math.pow(random.nextDouble(), 2)),
          random.nextInt(),
          random.nextInt(1 << 20));
    });
  }

  static Stream<Arguments> shapes() {
    Random random = new Random(7);
    return Stream.of(
        Arguments.of(
            "padded numbers", texts(number -> String.format(Locale.ROOT, "key-%08d", number))),
        Arguments.of("numbers", texts(i -> "key-" + i)),
        Arguments.of("uneven", uneven(random)),
        Arguments.of(
            "UUIDs", texts(i -> "/users/" + new UUID(random.nextLong(), random.nextLong()))),
        Arguments.of(
            "random bytes",
            IntStream.range(0, KEYS)
                .mapToObj(i -> {
                  byte[] key = new byte[16];
                  random.nextBytes(key);
                  return ByteString.copyFrom(key);
                })),
        Arguments.of(
            "binary numbers",
            IntStream.range(0, KEYS)
                .mapToObj(i -> ByteString.copyFrom(ByteBuffer.allocate(8).putLong(i).flip()))),
        Arguments.of("a folder each", texts(i -> "/" + Integer.toString(i * 7919, 36) + "/config")),
        Arguments.of("long common start", texts(i -> "/a".repeat(100) + i + "/x")),
        Arguments.of("even folders", texts(i -> "/d" + i / 1000 + "/k" + i % 1000)),
        Arguments.of(
            "as many keys in a folder as in a page",
            texts(i -> String.format(Locale.ROOT, "/registry/pods/ns-%04d/pod-%09d", i / PAGE, i))),
        Arguments.of("two digits", texts(Integer::toBinaryString)));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("shapes")
  @Tag("slow")
  void readsAllKeysWithFewRequestsAndShortWalks(String name, Stream<ByteString> shape)
      throws InterruptedException {
    Keys keys = new Keys(shape);

    List<ByteString> read = keys.read(KeyIntervals.ALL.intervals().get(0));

    assertThat(read).isEqualTo(keys.keys);
    assertThat(keys.walked).isLessThan(10L * read.size());
    assertThat(keys.requests).isLessThan(100 + 3 * read.size() / PAGE);
  }

  @Test
  void readsNothingOutsideItsRange() throws InterruptedException {
    Random random = new Random(8);
    Keys keys = new Keys(uneven(random));
    for (int i = 0; i < 100; i++) {
      ByteString one = part(keys.keys.get(random.nextInt(keys.keys.size())), random);
      ByteString other = part(keys.keys.get(random.nextInt(keys.keys.size())), random);
      boolean ordered = KeyInterval.ORDER.compare(one, other) < 0;
      KeyInterval range = new KeyInterval(ordered ? one : other, ordered ? other : one);

      assertThat(keys.read(range)).isEqualTo(keys.keys.stream().filter(range::contains).toList());
    }
  }

  @Test
  void endsIfTheOtherKeysWereDeletedMeanwhile() throws InterruptedException {
    Keys keys = new Keys(texts(number -> String.format(Locale.ROOT, "key-%08d", number)));
    RangeRequest all = KeyIntervals.ALL.intervals().get(0).request().build();
    RangePages pages = new RangePages(keys::ask, 0, key -> true, all, new RangeMemory());
    pages.next();

    keys.keys.clear();

    while (!pages.next().last()) {
      assertThat(keys.requests).isLessThan(100);
    }
  }

  private static ByteString part(ByteString key, Random random) {
    return key.substring(0, random.nextInt(key.size() + 1));
  }
}
