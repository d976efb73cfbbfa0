package io.picsou.standby.promotion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveResponse;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.rsm.UnansweredException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The last renewal before clients are admitted, with a fake member whose renewals time out. */
class LeaseKeeperIT {
  private static final long LEASE = 7;
  private static final int TTL_SECONDS = 6_000;

  /** The lease needs a refresh, but is not yet due for a renewal in the background. */
  private final AtomicInteger secondsLeft = new AtomicInteger(5_000);

  private final AtomicInteger timeoutsLeft = new AtomicInteger(Integer.MAX_VALUE);
  private Server server;
  private EtcdConfig config;
  private KvClient etcd;

  @BeforeEach
  void start() throws IOException {
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new SlowLeases())
            .build()
            .start();
    config = EtcdConfig.of(Map.of(EtcdConfig.ENDPOINTS, "http://127.0.0.1:" + server.getPort()));
    etcd = new KvClient(config, Promotion.TIMEOUT);
  }

  @AfterEach
  void stop() {
    etcd.close();
    server.shutdownNow();
  }

  @Test
  void aRenewalThatTimesOutIsRepeated() throws InterruptedException {
    try (LeaseKeeper keeper = adoptLease(Promotion.TIMEOUT)) {
      timeoutsLeft.set(3);
      keeper.refresh(etcd);
      assertThat(secondsLeft).hasValue(TTL_SECONDS);
    }
  }

  @Test
  void theRepetitionsEndWithTheTimeout() throws InterruptedException {
    try (LeaseKeeper keeper = adoptLease(Duration.ZERO)) {
      assertThatThrownBy(() -> keeper.refresh(etcd))
          .isInstanceOf(UnansweredException.class)
          .hasMessageContaining("has not renewed 1 restored lease");
    }
  }

  @Test
  void anExpiredLeaseDoesNotDelayClients() throws InterruptedException {
    try (LeaseKeeper keeper = adoptLease(Duration.ZERO)) {
      secondsLeft.set(0);
      keeper.refresh(etcd);
      assertThat(keeper.holds(LEASE)).isFalse();
    }
  }

  private LeaseKeeper adoptLease(Duration timeout) throws InterruptedException {
    LeaseKeeper keeper = new LeaseKeeper(config, timeout, (activity, done, total) -> {});
    keeper.adopt(etcd, List.of(LEASE));
    assertThat(keeper.holds(LEASE)).isTrue();
    return keeper;
  }

  private final class SlowLeases extends LeaseGrpc.LeaseImplBase {
    @Override
    public void leaseTimeToLive(
        LeaseTimeToLiveRequest request, StreamObserver<LeaseTimeToLiveResponse> responses) {
      responses.onNext(
          LeaseTimeToLiveResponse.newBuilder()
              .setGrantedTTL(TTL_SECONDS)
              .setTTL(secondsLeft.get())
              .build());
      responses.onCompleted();
    }

    @Override
    public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
        StreamObserver<LeaseKeepAliveResponse> responses) {
      return new StreamObserver<>() {
        @Override
        public void onNext(LeaseKeepAliveRequest request) {
          if (timeoutsLeft.getAndDecrement() > 0) {
            responses.onError(Status.DEADLINE_EXCEEDED.asException());
            return;
          }
          secondsLeft.set(TTL_SECONDS);
          responses.onNext(
              LeaseKeepAliveResponse.newBuilder().setID(LEASE).setTTL(TTL_SECONDS).build());
          responses.onCompleted();
        }

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {}
      };
    }
  }
}
