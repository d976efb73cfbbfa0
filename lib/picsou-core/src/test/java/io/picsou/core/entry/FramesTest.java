package io.picsou.core.entry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

class FramesTest {
  @Property(seed = "1")
  void partsAreSmallAndJoinToTheSame(
      @ForAll("runs") List<Entry> run, @ForAll @IntRange(min = 1, max = 500) int maxBytes) {
    Frame whole = Frame.of(run);
    List<Frame> parts = Frames.parts(whole, maxBytes);

    assertThat(parts).allMatch(part -> part.count() == 1 || part.sizeBytes() <= maxBytes);
    for (int i = 1; i < parts.size(); i++) {
      Frame next = parts.get(i);
      int together =
          parts.get(i - 1).sizeBytes() + next.slice(next.first(), next.first()).sizeBytes();
      assertThat(together).as("no part ends early").isGreaterThan(maxBytes);
    }
    List<Frame> copies = parts.stream().map(part -> Frame.of(part.entries())).toList();
    for (List<Frame> pieces : List.of(parts, copies)) {
      Frame joined = Frames.join(pieces);
      assertThat(joined.first()).isEqualTo(whole.first());
      assertThat(joined.count()).isEqualTo(whole.count());
      assertThat(joined.bytes()).isEqualTo(whole.bytes());
    }
    assertThat(Frames.join(parts).sharedBytes().array()).isSameAs(whole.sharedBytes().array());
  }

  @Provide
  Arbitrary<List<Entry>> runs() {
    return Entries.runs();
  }

  @Test
  void aSnapshotStartsAPart() {
    List<Entry> run = new ArrayList<>();
    for (long sequence = 1; sequence <= 9; sequence++) {
      List<Header> headers = sequence % 4 == 1 ? List.of(new Header(Entry.START, null)) : List.of();
      run.add(new Entry(sequence, null, new byte[1], headers));
    }

    List<Frame> parts = Frames.parts(Frame.of(run), 1_000_000);

    assertThat(parts).extracting(Frame::first).containsExactly(1L, 5L, 9L);
    assertThat(parts).allMatch(Frame::isStart);
  }

  @Test
  void joinsNothingAcrossAGap() {
    List<Frame> frames =
        List.of(
            Frame.of(List.of(Entry.of(1, new byte[1]))),
            Frame.of(List.of(Entry.of(3, new byte[1]))));

    assertThatThrownBy(() -> Frames.join(frames))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("entry 2 belongs");
  }
}
