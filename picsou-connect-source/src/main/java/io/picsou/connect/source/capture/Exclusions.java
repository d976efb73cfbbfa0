package io.picsou.connect.source.capture;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyIntervals;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The prefixes and the single keys that are left out. Immutable. */
record Exclusions(List<ByteString> prefixes, List<ByteString> keys) {
  /** Returns the exclusions that lie within a prefix. */
  Exclusions within(ByteString prefix) {
    return new Exclusions(
        prefixes.stream().filter(each -> each.startsWith(prefix)).toList(),
        keys.stream().filter(each -> each.startsWith(prefix)).toList());
  }

  /** Returns the exclusions that others do not fully contain. */
  Exclusions notIn(Exclusions others) {
    return new Exclusions(
        prefixes.stream().filter(each -> !others.containsPrefix(each)).toList(),
        keys.stream()
            .filter(each -> !others.containsPrefix(each) && !others.keys.contains(each))
            .toList());
  }

  boolean containsPrefix(ByteString prefix) {
    return prefixes.stream().anyMatch(prefix::startsWith);
  }

  /** Returns the keys of a prefix that are not excluded. */
  KeyIntervals remainderOf(ByteString prefix) {
    KeyIntervals remainder = KeyIntervals.ofPrefixes(List.of(prefix)).without(prefixes);
    for (ByteString key : keys) {
      KeyInterval below = new KeyInterval(ByteString.EMPTY, key);
      KeyInterval above = new KeyInterval(KeyInterval.after(key), ByteString.EMPTY);
      remainder =
          new KeyIntervals(
              remainder.intervals().stream()
                  .flatMap(each -> Stream.of(each.with(below), each.with(above)))
                  .filter(Objects::nonNull)
                  .toList());
    }
    return remainder;
  }
}
