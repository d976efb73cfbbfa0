package io.picsou.etcd.replication.conflict;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

class ForeignKeySetTest {
  private static final int MAX_CHARACTERS = 300_000;

  private static ByteString key(Random random, int form) {
    return switch (form) {
      case 0 -> ByteString.copyFromUtf8("/local/" + random.nextInt(5_000));
      case 1 -> ByteString.copyFromUtf8("/a b%/" + "x".repeat(random.nextInt(300)));
      default -> {
        byte[] bytes = new byte[1 + random.nextInt(20)];
        random.nextBytes(bytes);
        yield ByteString.copyFrom(bytes);
      }
    };
  }

  /** However many there are, none is forgotten, and the text stays short. */
  @Property(tries = 60, seed = "41")
  void noKeyIsForgotten(
      @ForAll long seed,
      @ForAll @IntRange(max = 2) int form,
      @ForAll @IntRange(max = 4_000) int n) {
    Random random = new Random(seed);
    ForeignKeySet set = new ForeignKeySet();
    Set<ByteString> added = new HashSet<>();
    for (int i = 0; i < n; i++) {
      ByteString key = key(random, form);
      set.add(key);
      added.add(key);
    }
    String text = set.toString();
    assertThat(text.length()).isLessThan(MAX_CHARACTERS);
    ForeignKeySet read = ForeignKeySet.parse(text);
    assertThat(read).hasToString(text);
    assertThat(added).allMatch(set::contains).allMatch(read::contains);
  }

  @Test
  void aRemovedKeyIsForgotten() {
    ForeignKeySet set = new ForeignKeySet();
    ByteString key = ByteString.copyFromUtf8("/local/x");
    assertThat(set.add(key)).isTrue();
    assertThat(set.add(key)).isFalse();
    assertThat(set.contains(ByteString.copyFromUtf8("/local/x2"))).isFalse();
    assertThat(set.remove(key)).isTrue();
    assertThat(set.isEmpty()).isTrue();
    assertThat(set).hasToString("v1");
  }

  @Test
  void malformedTextIsRefused() {
    for (String text : new String[] {"", "v2 =x", "v1 x", "v1  =x", "v1 =%zz"}) {
      assertThatThrownBy(() -> ForeignKeySet.parse(text))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }
}
