package io.picsou.etcd.replication.history;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.entry.Header;
import io.picsou.etcd.replication.lease.Heartbeat;
import io.picsou.etcd.replication.lease.LeaseHeaders;
import io.picsou.rsm.etcd.EtcdRevision;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LogActivityTest {
  private static final String TIME = "picsou/mirror/picsou/leases//source/time";
  private final LogActivity log = new LogActivity();

  private static Frame frame(List<Header> headers, String... keys) {
    EtcdRevision revision =
        new EtcdRevision(
            Stream.of(keys)
                .map(key ->
                    EtcdRevision.Operation.put(ByteString.copyFromUtf8(key), ByteString.EMPTY))
                .toList());
    return Frame.of(List.of(new Entry(1, null, revision.encode(), headers)));
  }

  @Test
  void heartbeatsOfLogsAndMirrorsAreNoActivity() {
    assertThat(
            List.of(
                frame(List.of()),
                frame(List.of(LeaseHeaders.ttls(Heartbeat.encode(5_000)))),
                frame(List.of(), "picsou/mirror/", TIME)))
        .noneMatch(each -> log.add(each, 0));
  }

  @Test
  void changesLeasesAndOtherLogsAre() {
    assertThat(
            List.of(
                frame(List.of(), TIME, "app"),
                frame(List.of(), "app/source/time"),
                frame(List.of(LeaseHeaders.ttls("7:60"))),
                Frame.of(List.of(new Entry(1, null, new byte[0], List.of())))))
        .allMatch(each -> log.add(each, 0));
  }

  @Test
  void aBacklogOfHeartbeatsIsActivityUntilItEnds() {
    for (int i = 0; i < 100; i++) {
      assertThat(log.add(frame(List.of()), i)).isEqualTo(i >= Heartbeats.MAX_STEP);
    }
    assertThat(log.add(frame(List.of()), Duration.ofSeconds(5).toNanos())).isFalse();
  }

  @Test
  void aLogOfAnotherKindHasNoHeartbeats() {
    log.add(Frame.of(List.of(Entry.of(1, new byte[] {0}))), 0);

    assertThat(log.add(frame(List.of()), Duration.ofSeconds(5).toNanos())).isTrue();
  }
}
