package io.picsou.etcd.replication.write;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.keys.Requests;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChangeSetTest {
  private final ChangeSet changes = new ChangeSet();

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private void set(String key, String value) {
    changes.set(bytes(key), value == null ? null : bytes(value));
  }

  @Test
  void keepsTheLastChangeOfEachKey() {
    set("b", "1");
    set("a", "1");
    ChangeSet later = new ChangeSet();
    later.set(bytes("b"), null);
    later.set(bytes("a"), bytes("2"));
    changes.addAll(later);
    assertThat(changes.operations())
        .containsExactly(Requests.delete(bytes("b")), Requests.put(bytes("a"), bytes("2")));
  }

  @Test
  void doesNotCountOverwrittenValues() {
    set("a", "x".repeat(1_000));
    long large = changes.bytes();
    set("a", "x");
    assertThat(large - changes.bytes()).isEqualTo(999);
  }

  @Test
  void splitsBySizeAndKeepsTheOrder() {
    for (String key : List.of("a", "b", "c")) {
      set(key, "x".repeat(1_000));
    }
    assertThat(changes.split(changes.bytes())).containsExactly(changes);
    assertThat(changes.split(changes.bytes() - 1).stream().map(ChangeSet::size))
        .containsExactly(2, 1);
    assertThat(changes.split(1).stream().flatMap(each -> each.operations().stream()))
        .isEqualTo(changes.operations());
  }
}
