package io.picsou.etcd.client.scan;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.keys.Page;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;

/** Two ranges, compared and made equal. */
class MergeCursorTest {
  private static final Comparator<ByteString> ORDER =
      ByteString.unsignedLexicographicalComparator();

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  /** Pages of a few keys, some of them empty, as a filter leaves them. */
  private static Page.Reader pages(Map<ByteString, ByteString> content, int size) {
    List<Page.Item> items = new ArrayList<>();
    content.forEach((key, value) -> items.add(new Page.Item(key, value, 1)));
    int[] next = {0};
    boolean[] empty = {false};
    return () -> {
      empty[0] = !empty[0];
      int from = next[0];
      next[0] = empty[0] ? from : Math.min(items.size(), from + size);
      return new Page(items.subList(from, next[0]), !empty[0] && next[0] == items.size());
    };
  }

  @Property(seed = "33")
  void makesTheTargetEqualAndWritesOnlyWhatDiffers(
      @ForAll("contents") Map<ByteString, ByteString> source,
      @ForAll("contents") Map<ByteString, ByteString> target,
      @ForAll @IntRange(min = 1, max = 7) int page)
      throws InterruptedException {
    MergeCursor both = new MergeCursor(pages(source, page), pages(target, 8 - page));
    Map<ByteString, ByteString> result = new TreeMap<>(ORDER);
    result.putAll(target);
    List<ByteString> seen = new ArrayList<>();
    while (both.advance()) {
      seen.add(both.suffix());
      if (!both.same()) {
        ByteString before =
            both.sourceValue() == null
                ? result.remove(both.suffix())
                : result.put(both.suffix(), both.sourceValue());
        assertThat(before).isNotEqualTo(both.sourceValue());
      }
    }
    assertThat(seen).isSortedAccordingTo(ORDER).doesNotHaveDuplicates();

    assertThat(result).isEqualTo(source);
  }

  @Provide
  static Arbitrary<Map<ByteString, ByteString>> contents() {
    Arbitrary<ByteString> keys =
        Arbitraries.bytes()
            .between((byte) -2, (byte) 2)
            .array(byte[].class)
            .ofMaxSize(3)
            .map(ByteString::copyFrom);
    return Arbitraries.maps(keys, Arbitraries.of("1", "2").map(MergeCursorTest::bytes))
        .ofMaxSize(30)
        .map(each -> {
          Map<ByteString, ByteString> sorted = new TreeMap<>(ORDER);
          sorted.putAll(each);
          return sorted;
        });
  }
}
