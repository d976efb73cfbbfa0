package io.picsou.etcd.replication.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.etcd.replication.records.SnapshotMarker;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Function;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class TimelineFormatsTest {
  private static final Timeline FIRST = new Timeline(1, 0xa, 10, 20, 0xd1);

  /** It has seen the anchor of revision 20, and later changes up to revision 30. */
  private static final AppliedHistory STANDBY = new AppliedHistory(30, 0xd2, FIRST);

  private static Timeline timeline(Random random) {
    return new Timeline(
        number(random), random.nextInt(), number(random), number(random), random.nextInt());
  }

  private static long number(Random random) {
    return 1 + (random.nextLong() >>> (5 + random.nextInt(58)));
  }

  private static Anchor anchor(ByteString value) {
    return Anchor.of(KeyValue.newBuilder().setValue(value).setModRevision(7).build());
  }

  @Property(seed = "1")
  void valuesAreReadBackAndDamagedOnesNeverThrow(@ForAll long seed) {
    Random random = new Random(seed);
    String witness =
        String.format(
            Locale.ROOT, "%s:%s:%08x:/key", number(random), number(random), random.nextInt());
    check(
        new Lineage(number(random), List.of(timeline(random), timeline(random)), List.of(witness)),
        Lineage::value,
        Lineage::parse,
        random);
    check(
        new Anchor(random.nextLong() >> 5, "5d0c1f3a", timeline(random)),
        Anchor::value,
        TimelineFormatsTest::anchor,
        random);
    check(
        new AppliedHistory(
            number(random),
            -random.nextInt(2),
            -random.nextInt(2),
            timeline(random),
            random.nextBoolean()),
        AppliedHistory::value,
        AppliedHistory::parse,
        random);
    check(number(random), SnapshotMarker::request, SnapshotMarker::shiftIn, random);
  }

  private static <T> void check(
      T value, Function<T, ByteString> format, Function<ByteString, T> parse, Random random) {
    assertThat(parse.apply(format.apply(value))).isEqualTo(value);
    byte[] damaged = format.apply(value).toByteArray();
    damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
    T read = parse.apply(ByteString.copyFrom(damaged));
    if (read != null) {
      assertThat(parse.apply(format.apply(read))).isEqualTo(read);
    }
  }

  @Test
  void theStoredFormsAreThoseOfTheManual() {
    assertThat(STANDBY.asDiverged().value().toStringUtf8())
        .isEqualTo("v1 revision=30 digest=000000d2 timeline=1:0000000a:10:20:000000d1 diverged");
    assertThat(
            anchor(
                ByteString.copyFromUtf8(
                    "v1 shift=-1 keys=5d0c1f3a timeline=1:0000000a:0:0:000000d1")))
        .isEqualTo(new Anchor(-1, "5d0c1f3a", new Timeline(1, 0xa, 7, 7, 0xd1)));
  }

  private static boolean contradicts(long revision, Timeline... timelines) {
    return new Lineage(revision, List.of(timelines)).contradicts(STANDBY);
  }

  @Test
  void aLineageContradictsOnlyAStandbyWithLostChanges() {
    assertThat(contradicts(50, FIRST, new Timeline(2, 0xb, 31, 40, 0))).as("a restart").isFalse();
    assertThat(contradicts(50, new Timeline(9, 0xb, 25, 40, 0))).as("too short").isFalse();
    assertThat(contradicts(25, new Timeline(1, 0xa, 10, 15, 0xd2))).as("only heartbeats").isFalse();
    assertThat(contradicts(50, new Timeline(1, 0xa, 10, 15, 0))).as("a lost anchor").isTrue();
    assertThat(contradicts(50, new Timeline(1, 0xb, 10, 40, 0))).as("a lost timeline").isTrue();
    assertThat(contradicts(50, FIRST, new Timeline(2, 0xb, 30, 40, 0)))
        .as("an unseen timeline")
        .isTrue();
    assertThat(contradicts(29, FIRST)).as("a lower revision").isTrue();
  }

  @Property(seed = "3")
  void witnessesAreReadBackAndThoseOfOtherReleasesAreIgnored(@ForAll long seed) {
    Random random = new Random(seed);
    byte[] key = new byte[1 + random.nextInt(20)];
    random.nextBytes(key);
    Witness witness =
        new Witness(
            ByteString.copyFrom(key),
            number(random),
            number(random),
            number(random),
            random.nextInt());

    assertThat(Witness.parse(witness.toString())).isEqualTo(witness);
    assertThat(witness.toString())
        .as("1.4.0 reads it as a key with the mod revision 0")
        .matches("[0-9]{1,18}:0:[0-9a-f]{8}:\\S+");
    assertThat(Witness.parse("5:7:0000000a:1:2:/key")).isNull();
  }

  @Property(seed = "2")
  void aShortLineageStillRevealsAnotherCluster(@ForAll long seed) {
    Random random = new Random(seed);
    long own = Timeline.firstNumber(random.nextInt());
    long other = Timeline.firstNumber(random.nextInt());
    long later = 200 + random.nextInt(3) * AnchorWriter.SKIPPED_TIMELINES;
    AppliedHistory standby =
        new AppliedHistory(30, 0xd2, new Timeline(own + random.nextInt(200), 0xa, 10, 20, 0xd1));

    for (long first : List.of(own, other, 1L)) {
      Lineage lineage = new Lineage(50, List.of(new Timeline(first + later, 0xb, 35, 40, 0)));
      assertThat(Lineage.parse(lineage.value()).contradicts(standby)).isEqualTo(first != own);
    }
  }
}
