package io.picsou.etcd.client.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.LastRevision;
import io.picsou.etcd.client.RevisionEvents;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.keys.KeyInterval;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Replays what etcd 3.4.23 sends if a compaction passes a watch whose queue is full. */
class RangeWatchIT {
  private static final ByteString KEY = ByteString.copyFromUtf8("app/k");
  private static final long START = 10;
  private static final long LAST_QUEUED = START + 128;
  private static final long AFTER_GAP = 1_000;

  private final List<Long> read = new ArrayList<>(List.of(START));
  private volatile long compacted;
  private volatile boolean tokenExpired;

  @Test
  void aCompactionThatPassesAFullQueueIsReported() {
    compacted = AFTER_GAP - 1;
    assertThatThrownBy(this::follow)
        .isInstanceOf(HistoryUnavailableException.class)
        .hasMessageContaining("compacted");
    assertThat(read).endsWith(LAST_QUEUED);
  }

  @Test
  void withoutACompactionAGapBelongsToOtherKeys() throws IOException {
    follow();
    assertThat(read).endsWith(LAST_QUEUED, AFTER_GAP);
  }

  @Test
  void anExpiredTokenDoesNotInterruptTheWatch() throws IOException {
    tokenExpired = true;
    follow();
    assertThat(tokenExpired).isFalse();
  }

  private void follow() throws IOException {
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new Reads())
            .addService(new Watches())
            .build()
            .start();
    EtcdConfig config =
        EtcdConfig.of(Map.of(EtcdConfig.ENDPOINTS, "127.0.0.1:" + server.getPort()));
    try (RangeWatch watch = new RangeWatch(config, "1", KeyInterval.ofPrefix(KEY))) {
      await()
          .pollInSameThread()
          .pollInterval(Duration.ofMillis(1))
          .until(() -> {
            LastRevision last = new LastRevision(read.get(read.size() - 1), 0);
            List<RevisionEvents> next = watch.next(last, Duration.ofMillis(100));
            if (next != null) {
              next.forEach(each -> read.add(each.revision()));
            }
            return read.contains(AFTER_GAP);
          });
    } finally {
      server.shutdownNow();
    }
  }

  private static WatchResponse.Builder at(long revision) {
    return WatchResponse.newBuilder()
        .setHeader(ResponseHeader.newBuilder().setClusterId(1).setRevision(revision));
  }

  private static WatchResponse put(long revision) {
    KeyValue.Builder kv = KeyValue.newBuilder().setKey(KEY).setModRevision(revision);
    return at(revision).addEvents(Event.newBuilder().setKv(kv)).build();
  }

  private final class Reads extends KVGrpc.KVImplBase {
    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> out) {
      if (tokenExpired && request.getKey().equals(KEY)) {
        tokenExpired = false;
        out.onError(
            Status.UNAUTHENTICATED.withDescription("etcdserver: invalid auth token").asException());
      } else if (request.getRevision() < compacted) {
        out.onError(
            Status.OUT_OF_RANGE
                .withDescription("etcdserver: mvcc: required revision has been compacted")
                .asException());
      } else {
        out.onNext(RangeResponse.getDefaultInstance());
        out.onCompleted();
      }
    }
  }

  private final class Watches extends WatchGrpc.WatchImplBase {
    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> out) {
      return new StreamObserver<>() {
        @Override
        public void onNext(WatchRequest request) {
          if (request.getCreateRequest().getStartRevision() == START) {
            out.onNext(at(START).setCreated(true).build());
            LongStream.rangeClosed(START + 1, LAST_QUEUED).forEach(each -> out.onNext(put(each)));
            out.onNext(put(AFTER_GAP));
          } else if (request.hasCreateRequest()) {
            out.onNext(at(AFTER_GAP).setCreated(true).build());
            out.onNext(at(0).setCanceled(true).setCompactRevision(compacted).build());
          }
        }

        @Override
        public void onError(Throwable cancelled) {}

        @Override
        public void onCompleted() {}
      };
    }
  }
}
