package io.picsou.etcd.replication.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.core.entry.Entry;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.RevisionEvents;
import io.picsou.etcd.replication.ReaderRun;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.EtcdRevision;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RevisionSequencerTest {
  private static RevisionSequencer log(long after, String... settings) {
    return new RevisionSequencer(
        ReaderRun.config("a:1", settings), null, new EtcdOffset(after, null, null, null));
  }

  private static RevisionEvents revision(long revision, String... keys) {
    return new RevisionEvents(
        revision,
        Stream.of(keys)
            .map(key -> KeyValue.newBuilder().setKey(EtcdClient.bytes(key)))
            .map(kv -> Event.newBuilder().setKv(kv).build())
            .toList());
  }

  private static List<String> keys(Entry entry) {
    return EtcdRevision.decode(entry.payload()).operations().stream()
        .map(operation -> operation.key().toStringUtf8())
        .toList();
  }

  @Test
  void countsFromTheBase() {
    RevisionSequencer log = log(7, "etcd.base.revision", "100");
    assertThat(log.last().revision()).isEqualTo(107);
    assertThat(log.next(revision(108, "a")).sequence()).isEqualTo(8);
    assertThat(log.next(revision(109, "a")).sequence()).isEqualTo(9);
    assertThat(log(0).last().revision()).as("the empty store").isEqualTo(1);
  }

  @Test
  void aMissingRevisionIsAPermanentError() {
    RevisionSequencer log = log(0);
    log.next(revision(2, "a"));
    for (int i = 0; i < 2; i++) {
      assertThatThrownBy(() -> log.next(revision(4, "a")))
          .isInstanceOfSatisfying(RsmException.class, e -> assertThat(e.retriable()).isFalse())
          .hasMessageContaining("from revision 2 to 4");
    }
  }

  @Test
  void aFilteredRevisionIsAnEmptyEntry() {
    RevisionSequencer log = log(0, "etcd.include.prefixes", "app/");
    assertThat(keys(log.next(revision(2, "x", "app/1", "y", "app/0"))))
        .containsExactly("app/1", "app/0");
    assertThat(keys(log.next(revision(3, "x")))).isEmpty();
    assertThat(log.last().revision()).isEqualTo(3);
  }

  @Test
  void whatASinkWroteIsForwardedOrOmittedOnlyAsDeclared() {
    RevisionEvents applied = revision(2, "a", "picsou/applied/x");
    assertThatThrownBy(() -> log(0).next(applied))
        .hasMessageContaining("set etcd.forward.applied=true");
    assertThat(keys(log(0, "etcd.exclude.prefixes", "a").next(applied))).isEmpty();
    assertThat(keys(log(0, "etcd.forward.applied", "false").next(applied))).isEmpty();
    assertThat(keys(log(0, "etcd.forward.applied", "true").next(applied))).containsExactly("a");
    assertThat(keys(log(0, "etcd.applied.prefix", "other/").next(applied))).hasSize(2);
  }
}
