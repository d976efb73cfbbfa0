package io.picsou.etcd.replication.conflict;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Header;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.RevisionEvents;
import io.picsou.etcd.replication.ReaderRun;
import io.picsou.etcd.replication.read.EtcdOffset;
import io.picsou.etcd.replication.read.RevisionSequencer;
import io.picsou.rsm.etcd.EtcdRevision;
import io.picsou.rsm.etcd.EtcdRevision.Operation;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class EchoTest {
  private static final ByteString CHECKPOINT = EtcdClient.bytes("picsou/applied/b");

  private static Operation put(String key, String value) {
    return Operation.put(EtcdClient.bytes(key), EtcdClient.bytes(value));
  }

  private static Operation delete(String key) {
    return Operation.delete(EtcdClient.bytes(key));
  }

  /** The entry of a revision in which the applier of log b has written. */
  private static Entry entry(String log, String... settings) {
    List<Event> events =
        Stream.concat(
                Stream.of(Operation.put(CHECKPOINT, EtcdClient.bytes("17"))),
                Stream.of(put("k", "1"), delete("l"), put("skipped/k", "2")))
            .map(EchoTest::event)
            .toList();
    EtcdConfig config =
        ReaderRun.config(
            "a:1",
            Stream.concat(Stream.of(EtcdConfig.FORWARD_APPLIED, "false"), Stream.of(settings))
                .toArray(String[]::new));
    return new RevisionSequencer(config, log, EtcdOffset.START).next(new RevisionEvents(2, events));
  }

  private static Event event(Operation operation) {
    KeyValue.Builder kv = KeyValue.newBuilder().setKey(operation.key());
    return operation.deletes()
        ? Event.newBuilder().setType(Event.EventType.DELETE).setKv(kv).build()
        : Event.newBuilder().setKv(kv.setValue(operation.value())).build();
  }

  private static List<Operation> sentBack(Entry entry) {
    assertThat(Echo.author(entry)).isEqualTo("b");
    return Echo.unwrap(EtcdRevision.decode(entry.payload())).operations();
  }

  private static void assertEmpty(Entry entry) {
    assertThat(entry.headers()).isEmpty();
    assertThat(EtcdRevision.decode(entry.payload()).operations()).isEmpty();
  }

  @Test
  void theLogThatSortsFirstEchoesAllChangesAndTheOtherOnlyDeletions() {
    assertThat(sentBack(entry("a", EtcdConfig.EXCLUDE, "skipped/")))
        .containsExactly(put("k", "1"), delete("l"));
    assertThat(sentBack(entry("c"))).containsExactly(delete("l"));
  }

  @Test
  void longValuesAreReplacedByDigests() {
    Operation change = put("k", "x".repeat(2_000));
    EtcdRevision payload = Echo.wrap(CHECKPOINT, List.of(change, delete("l")));
    assertThat(payload.encode().length).isLessThan(100);
    List<Operation> sent = Echo.unwrap(payload).operations();
    assertThat(sent.get(1)).isEqualTo(delete("l"));
    assertThat(Echo.puts(sent.get(0), change.value())).isTrue();
    assertThat(Echo.puts(sent.get(0), EtcdClient.bytes("x"))).isFalse();
    assertThat(Echo.puts(sent.get(1), change.value())).isFalse();
    Header header = Echo.headers("b", List.of(change)).get(0);
    assertThat(header.name()).isNotEqualTo(Echo.HEADER);
    assertThat(Echo.author(new Entry(1, null, payload.encode(), List.of(header)))).isEqualTo("b");
  }

  @Test
  void otherLogsSendNoEcho() {
    assertEmpty(entry("b"));
    assertEmpty(entry(null));
    assertEmpty(entry("a", EtcdConfig.ON_COMPACTION, "fail"));
    assertEmpty(entry("a", EtcdConfig.INCLUDE, "none/"));
  }

  /**
   * Older appliers treat an echo like any other entry, and skip its key because that is reserved.
   */
  @Test
  void appliersOfOldVersionsLeaveItOut() {
    assertThat(EtcdRevision.decode(entry("a").payload()).operations())
        .extracting(Operation::key)
        .containsExactly(CHECKPOINT);
  }

  @Test
  void aPayloadOfAnotherFormIsRefused() {
    assertThatThrownBy(() -> Echo.unwrap(new EtcdRevision(List.of())))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(Echo.HEADER);
  }
}
