package io.picsou.etcd.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import java.util.List;
import java.util.function.UnaryOperator;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.LongRange;
import org.junit.jupiter.api.Test;

class LastRevisionTest {
  private static final Event PUT = put(kv -> kv);
  private static final Event DELETE = delete("gone");

  private static Event put(UnaryOperator<KeyValue.Builder> change) {
    KeyValue.Builder kv =
        KeyValue.newBuilder()
            .setKey(EtcdClient.bytes("key"))
            .setValue(EtcdClient.bytes("value"))
            .setCreateRevision(3)
            .setVersion(2);
    return Event.newBuilder().setKv(change.apply(kv)).build();
  }

  private static Event delete(String key) {
    KeyValue.Builder kv = KeyValue.newBuilder().setKey(EtcdClient.bytes(key));
    return Event.newBuilder().setType(Event.EventType.DELETE).setKv(kv).build();
  }

  private static RevisionEvents revision(long revision, Event... events) {
    return new RevisionEvents(revision, List.of(events));
  }

  private static boolean same(List<Event> read, RevisionEvents... seen) {
    return LastRevision.of(new RevisionEvents(7, read)).continuedBy(List.of(seen));
  }

  @Test
  void recognizesItsEvents() {
    List<Event> read = List.of(PUT, DELETE);
    assertThat(same(read, revision(6, DELETE), revision(7, PUT, DELETE), revision(8, PUT)))
        .isTrue();
    assertThat(same(read, revision(6, DELETE))).as("not there yet").isTrue();
    assertThat(same(read, revision(7, DELETE))).isFalse();
    assertThat(same(read, revision(7, PUT, delete("other")))).isFalse();
    assertThat(same(read, revision(8, PUT))).isFalse();
  }

  @Test
  void coversEveryFieldThatAllMembersReportIdentically() {
    List<Event> others =
        List.of(
            put(kv -> kv.setKey(EtcdClient.bytes("keyv")).setValue(EtcdClient.bytes("alue"))),
            put(kv -> kv.setValue(EtcdClient.bytes("other"))),
            put(kv -> kv.setCreateRevision(4)),
            put(kv -> kv.setVersion(3)),
            put(kv -> kv.setLease(1)),
            delete("key"));
    assertThat(others).noneMatch(other -> same(List.of(PUT), revision(7, other)));
  }

  @Test
  void toleratesThatACompactionDroppedTheDeletes() {
    assertThat(same(List.of(PUT, DELETE), revision(7, PUT))).isTrue();
    assertThat(same(List.of(DELETE), revision(8, PUT))).isTrue();
    assertThat(same(List.of(DELETE), revision(7, PUT))).isFalse();
  }

  @Property(seed = "1")
  void survivesAsText(@ForAll @LongRange(min = 1) long revision, @ForAll long digest) {
    LastRevision last = new LastRevision(revision, digest);
    assertThat(LastRevision.isText(last.toString())).isTrue();
    assertThat(LastRevision.stored(revision, last.toString())).isEqualTo(last);
  }

  @Property(seed = "1")
  void anyOtherTextMeansAnUnknownDigest(@ForAll String text) {
    assertThat(LastRevision.stored(7, text)).isEqualTo(new LastRevision(7, 0));
  }

  @Test
  void anUnknownDigestMatchesEveryHistory() {
    String ofAnother = LastRevision.of(revision(6, PUT)).toString();
    for (String text : new String[] {null, ofAnother}) {
      LastRevision last = LastRevision.stored(7, text);
      assertThat(last.continuedBy(List.of(revision(7, DELETE)))).isTrue();
    }
  }
}
