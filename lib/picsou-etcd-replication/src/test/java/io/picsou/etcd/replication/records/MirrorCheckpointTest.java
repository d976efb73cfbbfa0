package io.picsou.etcd.replication.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.LastRevision;
import java.util.HexFormat;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;

class MirrorCheckpointTest {
  private static final String TEXT =
      "v1 revision=812:91c5e0b2d1f3a764 copied=<app/%0A cluster=cdf818194e3a8c32 prefix=app/"
          + " lease=694d81 from=a0:2379,a1:2379 partial";

  @Example
  void isALineThatPeopleCanRead() {
    MirrorCheckpoint checkpoint = MirrorCheckpoint.parse(TEXT);
    assertThat(checkpoint.revision().revision()).isEqualTo(812);
    assertThat(checkpoint.copied()).isEqualTo(ByteString.copyFromUtf8("app/\n"));
    assertThat(checkpoint.complete()).isFalse();
    assertThat(checkpoint.lease()).isEqualTo(0x694d81);
    assertThat(checkpoint.from()).containsExactly("a0:2379", "a1:2379");
    assertThat(checkpoint).hasToString(TEXT);
    assertThat(checkpoint.copiedBelow(null))
        .hasToString(TEXT.replace("<app/%0A", "all").replace(" partial", ""));
  }

  @Property(seed = "33")
  void survivesEncoding(@ForAll("checkpoints") MirrorCheckpoint checkpoint) {
    assertThat(MirrorCheckpoint.parse(checkpoint.toString())).isEqualTo(checkpoint);
  }

  /** A damaged checkpoint is either refused, or is the canonical form of another checkpoint. */
  @Property(seed = "33")
  void acceptsOnlyTheCanonicalForm(
      @ForAll("checkpoints") MirrorCheckpoint checkpoint,
      @ForAll @IntRange(max = 300) int index,
      @ForAll char other) {
    StringBuilder damaged = new StringBuilder(checkpoint.toString());
    damaged.setCharAt(index % damaged.length(), other);
    for (String text :
        List.of(damaged.toString(), checkpoint.toString().substring(1), checkpoint + " ")) {
      try {
        assertThat(MirrorCheckpoint.parse(text)).hasToString(text);
      } catch (IllegalArgumentException e) {
        assertThat(e).hasMessageNotContaining("null");
      }
    }
  }

  @Example
  void aLaterVersionIsRefused() {
    assertThatThrownBy(() -> MirrorCheckpoint.parse(TEXT.replace("v1", "v2")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("not a version 1 checkpoint");
  }

  @Provide
  static Arbitrary<MirrorCheckpoint> checkpoints() {
    Arbitrary<ByteString> keys =
        Arbitraries.bytes().array(byte[].class).ofMaxSize(30).map(ByteString::copyFrom);
    Arbitrary<Long> numbers = Arbitraries.longs();
    Arbitrary<LastRevision> revisions =
        Combinators.combine(Arbitraries.longs().greaterOrEqual(1), numbers)
            .as((revision, digest) ->
                LastRevision.stored(revision, revision + ":" + HexFormat.of().toHexDigits(digest)));
    Arbitrary<List<String>> addresses =
        Arbitraries.of("a0:2379", "[::1]:1", "b.example.org:65535")
            .list()
            .ofMinSize(1)
            .ofMaxSize(5);
    return Combinators.combine(
            revisions,
            keys.injectNull(0.3),
            numbers.map(Long::toHexString),
            keys,
            numbers,
            addresses,
            Arbitraries.of(true, false))
        .as(MirrorCheckpoint::new);
  }
}
