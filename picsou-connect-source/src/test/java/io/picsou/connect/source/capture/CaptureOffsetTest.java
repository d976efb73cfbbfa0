package io.picsou.connect.source.capture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.picsou.etcd.replication.capture.ChangeChecksum;
import io.picsou.etcd.replication.capture.Position;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.storage.OffsetUtils;
import org.junit.jupiter.api.Test;

class CaptureOffsetTest {
  private static final int SEEDS = 2_000;

  private static CaptureOffset offset(Random random) {
    long revision = 2 + (random.nextLong() >>> (2 + random.nextInt(62)));
    boolean deleted = random.nextBoolean();
    ChangeChecksum last =
        new ChangeChecksum(
            revision,
            deleted ? "deleted" : String.format(Locale.ROOT, "%08x", random.nextInt()),
            key(random, 1));
    Position position =
        new Position(
            random.nextBoolean() ? null : Long.toHexString(random.nextLong()),
            revision,
            random.nextBoolean() ? Position.WHOLE : random.nextInt(Integer.MAX_VALUE),
            random.nextBoolean() ? null : new Position.Snapshot(revision - 1, key(random, 0)),
            deleted || random.nextBoolean() ? last : null);
    Exclusions excluded = new Exclusions(List.of(key(random, 1)), List.of(key(random, 1)));
    Coverage coverage = new Coverage(Map.of("topic", "changes"), excluded, random.nextBoolean());
    assertThat(Coverage.parse(coverage.text())).isEqualTo(coverage);
    return new CaptureOffset(
        position, deleted && random.nextBoolean(), random.nextBoolean() ? null : coverage.text());
  }

  private static ByteString key(Random random, int minBytes) {
    byte[] key = new byte[minBytes + random.nextInt(12)];
    random.nextBytes(key);
    return ByteString.copyFrom(key);
  }

  @Test
  void everyOffsetSurvivesTheWorkersStorage() {
    try (JsonConverter json = new JsonConverter()) {
      json.configure(Map.of("schemas.enable", "false"), false);
      for (int seed = 0; seed < SEEDS; seed++) {
        CaptureOffset offset = offset(new Random(seed));
        OffsetUtils.validateFormat(offset.toMap());
        byte[] stored = json.fromConnectData("offsets", null, offset.toMap());
        Map<String, Object> read = new HashMap<>();
        ((Map<?, ?>) json.toConnectData("offsets", stored).value())
            .forEach((field, value) -> read.put((String) field, value));

        assertThat(CaptureOffset.parse(read)).as("seed %d", seed).isEqualTo(offset);
      }
    }
  }

  @Test
  void aDamagedOffsetIsRejectedOrMeansWhatItSays() {
    List<Object> values =
        Arrays.asList(
            null,
            -1L,
            0L,
            7L,
            Long.MAX_VALUE,
            1.5,
            true,
            false,
            "",
            "%",
            "%zz",
            "é",
            "1 deleted",
            "9999999999999999999 deleted k",
            "3 deleted %4");
    int rejected = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      Random random = new Random(seed);
      Map<String, Object> damaged = offset(random).toMap();
      String field = List.copyOf(damaged.keySet()).get(random.nextInt(damaged.size()));
      if (random.nextInt(4) == 0) {
        damaged.remove(field);
      } else {
        damaged.put(field, values.get(random.nextInt(values.size())));
      }
      try {
        assertThat(CaptureOffset.parse(damaged).toMap())
            .as("seed %d", seed)
            .hasToString(damaged.toString());
      } catch (ConnectException e) {
        rejected++;
        assertThat(e).hasMessageStartingWith("The source offset " + damaged + " is invalid");
      }
    }
    assertThat(rejected).isBetween(SEEDS / 2, SEEDS - 1);
  }

  @Test
  void everyPrintedKeyCanBePastedIntoASetting() {
    for (int seed = 0; seed < SEEDS; seed++) {
      ByteString key = key(new Random(seed), 1);
      assertThat(KeyList.show(key)).matches("[!-~&&[^,\"'`$\\\\]]+");
      assertThat(KeyList.split(KeyList.show(key))).containsExactly(key);
    }
  }

  @Test
  void aRevisionIsEnough() {
    assertThat(CaptureOffset.parse(Map.of("revision", 42)).position())
        .isEqualTo(new Position(null, 42, Position.WHOLE, null, null));
    assertThatThrownBy(() -> CaptureOffset.parse(Map.of("seq", 42)))
        .hasMessageContaining("seq is not one of the fields");
  }
}
