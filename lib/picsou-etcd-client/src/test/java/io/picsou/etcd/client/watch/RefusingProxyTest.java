package io.picsou.etcd.client.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.internal.GrpcUtil;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.picsou.common.ProxyResponse;
import io.picsou.common.Timer;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.LastRevision;
import io.picsou.etcd.client.RevisionEvents;
import io.picsou.etcd.client.connection.LeaseClient;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.rsm.RsmException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Watches and leases leave an endpoint whose proxy refuses them, until no other one is left. */
class RefusingProxyTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final List<Server> servers = new ArrayList<>();

  @AfterEach
  void stopServers() {
    servers.forEach(Server::shutdownNow);
  }

  private String start(boolean refuses) throws IOException {
    ServerBuilder<?> server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new Watches())
            .addService(new Leases());
    Server started = (refuses ? server.intercept(new Refusal()) : server).build().start();
    servers.add(started);
    return "http://127.0.0.1:" + started.getPort();
  }

  /** Returns the settings for two endpoints, of which the first refuses everything. */
  private EtcdConfig config(boolean secondRefuses) throws IOException {
    String endpoints = start(true) + "," + start(secondRefuses);
    return EtcdConfig.of(Map.of(EtcdConfig.ENDPOINTS, endpoints, EtcdConfig.RETRY_BACKOFF, "1"));
  }

  private static List<RevisionEvents> firstRevisions(EtcdConfig config)
      throws InterruptedException {
    try (ClusterWatch watch = new ClusterWatch(config, null)) {
      List<RevisionEvents> revisions = null;
      for (Timer deadline = Timer.start(TIMEOUT); revisions == null && !deadline.isExpired(); ) {
        revisions = watch.next(new LastRevision(1, 0), Duration.ofMillis(100));
      }
      return revisions;
    }
  }

  @Test
  void aClusterWatchContinuesAtAnotherEndpoint() throws Exception {
    assertThat(firstRevisions(config(false))).map(RevisionEvents::revision).containsExactly(2L);
  }

  @Test
  void aClusterWatchFailsWhenAllEndpointsRefuse() {
    assertThatExceptionOfType(RsmException.class)
        .isThrownBy(() -> firstRevisions(config(true)))
        .withMessageContaining("HTTP status 403")
        .matches(e -> !e.retriable());
  }

  @Test
  void aPrefixWatchFailsOnlyWhenAllEndpointsRefuse() throws Exception {
    Status refusal = Status.FAILED_PRECONDITION.withDescription(new ProxyResponse(403).toString());
    EtcdConfig config = config(true);
    List<SharedMember> members = SharedMember.allOf(config);
    try (MemberConnection connection =
        new MemberConnection(
            config,
            members,
            KeyInterval.ofPrefix(ByteString.EMPTY),
            /* previousValues= */ false,
            new MemberConnection.Timeouts(TIMEOUT, TIMEOUT, TIMEOUT))) {
      for (int round = 0; round < 4; round++) {
        connection.recover(refusal);
        connection.recover(Status.UNAVAILABLE);
      }
      assertThatExceptionOfType(RsmException.class)
          .isThrownBy(() -> {
            for (int attempt = 0; attempt < 5; attempt++) {
              connection.recover(refusal);
            }
          })
          .withMessageContaining("HTTP status 403");
    } finally {
      members.forEach(SharedMember::close);
    }
  }

  @Test
  void leasesAreGrantedAndRenewedAtAnotherEndpoint() throws Exception {
    EtcdConfig config = config(false);
    try (LeaseClient granting = new LeaseClient(config, TIMEOUT);
        LeaseClient renewing = new LeaseClient(config, TIMEOUT)) {
      assertThat(granting.grant(TIMEOUT)).isEqualTo(7);
      assertThat(renewing.renew(7)).isTrue();
    }
  }

  private static <T> StreamObserver<T> onEach(Consumer<T> action) {
    return new StreamObserver<>() {
      @Override
      public void onNext(T request) {
        action.accept(request);
      }

      @Override
      public void onError(Throwable failure) {}

      @Override
      public void onCompleted() {}
    };
  }

  /** Fails each call as gRPC does when a proxy answers in the member's place. */
  private static final class Refusal implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
      call.close(GrpcUtil.httpStatusToGrpcStatus(403), new Metadata());
      return new ServerCall.Listener<>() {};
    }
  }

  /** Gives each watch revision 2. */
  private static final class Watches extends WatchGrpc.WatchImplBase {
    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> responses) {
      WatchResponse empty =
          WatchResponse.newBuilder()
              .setHeader(ResponseHeader.newBuilder().setClusterId(1).setMemberId(1).setRevision(2))
              .build();
      KeyValue key =
          KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("k")).setModRevision(2).build();
      return onEach(request -> {
        if (request.hasCreateRequest()) {
          responses.onNext(empty.toBuilder().setCreated(true).build());
          responses.onNext(empty.toBuilder().addEvents(Event.newBuilder().setKv(key)).build());
        }
      });
    }
  }

  private static final class Leases extends LeaseGrpc.LeaseImplBase {
    @Override
    public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> response) {
      response.onNext(LeaseGrantResponse.newBuilder().setID(7).build());
      response.onCompleted();
    }

    @Override
    public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
        StreamObserver<LeaseKeepAliveResponse> responses) {
      return onEach(request -> {
        responses.onNext(
            LeaseKeepAliveResponse.newBuilder().setID(request.getID()).setTTL(30).build());
        responses.onCompleted();
      });
    }
  }
}
