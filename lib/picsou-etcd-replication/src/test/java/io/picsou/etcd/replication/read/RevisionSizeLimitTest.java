package io.picsou.etcd.replication.read;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.RevisionEvents;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RevisionSizeLimitTest {
  private static final int RECORD_BYTES = 1_000_000;
  private static final EtcdConfig CONFIG =
      EtcdConfig.of(Map.of(EtcdConfig.ENDPOINTS, "a:2379", EtcdConfig.EXCLUDE, "x"));

  private final RevisionSizeLimit limit = new RevisionSizeLimit(CONFIG, true, RECORD_BYTES);

  /** A key of 997 bytes takes 1,000 in a payload. */
  private static RevisionEvents deletion(String letter, int keyBytes, int keys) {
    KeyValue.Builder key =
        KeyValue.newBuilder().setKey(ByteString.copyFromUtf8(letter.repeat(keyBytes)));
    Event event = Event.newBuilder().setType(Event.EventType.DELETE).setKv(key).build();
    return new RevisionEvents(7, Collections.nCopies(keys, event));
  }

  @Test
  void asksForASnapshotOnlyAboveTheLimit() {
    assertThatCode(() -> limit.check(deletion("k", 997, 1_000))).doesNotThrowAnyException();
    assertThatThrownBy(() -> limit.check(deletion("k", 997, 1_001)))
        .isInstanceOf(HistoryUnavailableException.class)
        .hasMessageContainingAll("revision 7", "1000000 bytes");
  }

  @Test
  void excludedKeysCountOnlyAgainstTheBuffer() {
    assertThatCode(() -> limit.check(deletion("x", 997, 100_000))).doesNotThrowAnyException();
    assertThatThrownBy(() -> limit.check(deletion("x", 997, 140_000)))
        .isInstanceOf(HistoryUnavailableException.class);
  }

  @Test
  void doesNotAskForASnapshotThatNoRecordCouldHoldEither() {
    RevisionSizeLimit tiny = new RevisionSizeLimit(CONFIG, true, 10_000);

    assertThatCode(() -> limit.check(deletion("k", RECORD_BYTES, 2))).doesNotThrowAnyException();
    assertThatCode(() -> tiny.check(deletion("k", 997, 100))).doesNotThrowAnyException();
  }

  @Test
  void failsWithoutSnapshotsOnlyAboveTheLargestEntry() {
    RevisionSizeLimit strict = new RevisionSizeLimit(CONFIG, false, RECORD_BYTES);

    assertThatCode(() -> strict.check(deletion("k", 997, 60_000))).doesNotThrowAnyException();
    assertThatThrownBy(() -> strict.check(deletion("k", 997, 70_000)))
        .isNotInstanceOf(HistoryUnavailableException.class)
        .hasMessageContainingAll("revision 7", EtcdConfig.ON_COMPACTION, EtcdConfig.EXCLUDE);
  }
}
