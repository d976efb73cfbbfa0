package io.picsou.etcd.replication.records;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.etcd.client.keys.KeyIntervals;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RewriteRecordTest {
  private static RewriteRecord parse(ByteString value, long revision) {
    return RewriteRecord.parse(
        KeyValue.newBuilder().setValue(value).setModRevision(revision).build(), KeyIntervals.ALL);
  }

  @Test
  void readsTheStoredForm() {
    String digest = KeyIntervals.ALL.digest();
    ByteString stored =
        ByteString.copyFromUtf8(
            "v1 keys="
                + digest
                + " above=500 state=writing reserve=7 done=12 foreign=1 next=/a%00");
    assertThat(parse(stored, 501))
        .isEqualTo(
            new RewriteRecord(
                digest,
                500,
                RewriteRecord.State.WRITING,
                7,
                12,
                1,
                ByteString.copyFromUtf8("/a\0")));
    assertThat(parse(stored, 500)).as("a record from another cluster").isNull();
  }

  @Test
  void anyRecordSurvivesAndNoDamageThrows() {
    Random random = new Random(Long.getLong("picsou.seed", 1));
    for (int i = 0; i < 1_000; i++) {
      byte[] key = new byte[random.nextInt(20)];
      random.nextBytes(key);
      RewriteRecord record =
          new RewriteRecord(
              KeyIntervals.ALL.digest(),
              random.nextLong(1L << 50),
              List.of(RewriteRecord.State.values()).get(random.nextInt(4)),
              random.nextInt(1 << 30),
              i,
              i / 2,
              ByteString.copyFrom(key));
      assertThat(parse(record.encode(), Long.MAX_VALUE)).isEqualTo(record);
      byte[] damaged = record.encode().toByteArray();
      damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
      RewriteRecord parsed = parse(ByteString.copyFrom(damaged), Long.MAX_VALUE);
      assertThat(parsed == null || parsed.keys().equals(record.keys())).isTrue();
    }
  }
}
