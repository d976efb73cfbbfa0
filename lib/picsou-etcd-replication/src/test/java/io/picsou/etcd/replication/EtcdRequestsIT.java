package io.picsou.etcd.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.etcd.jetcd.api.AlarmMember;
import io.etcd.jetcd.api.AlarmRequest;
import io.etcd.jetcd.api.DefragmentRequest;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.RangeResponse;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.FakeMember;
import io.picsou.etcd.replication.apply.EtcdApplier;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.UnansweredException;
import io.picsou.rsm.etcd.EtcdRevision;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Targets that refuse requests, respond slowly, or fail temporarily. */
@Tag("slow")
class EtcdRequestsIT {
  private static final Duration TIMEOUT = Duration.ofMillis(300);

  @TempDir Path directory;

  private static EtcdApplier prepare(String endpoints, String... more) {
    return EtcdApplier.prepare(ReaderRun.config(endpoints, more), "a", TIMEOUT);
  }

  private static Frame put(long sequence, String value) {
    EtcdRevision.Operation put =
        EtcdRevision.Operation.put(EtcdClient.bytes("k"), EtcdClient.bytes(value));
    return Frame.of(List.of(Entry.of(sequence, new EtcdRevision(List.of(put)).encode())));
  }

  /** Calls until it succeeds, as a sink task does. */
  private static void untilAnswered(EtcdApplier applier) {
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .ignoreExceptionsMatching(e -> e instanceof RsmException rsm && rsm.retriable())
        .until(() -> {
          applier.keepUp();
          return true;
        });
  }

  private static void succeed(StreamObserver<RangeResponse> observer) {
    observer.onNext(RangeResponse.getDefaultInstance());
    observer.onCompleted();
  }

  @Test
  void switchesToTheNextMemberWhenOneIsALearner() throws Exception {
    Status refusal =
        Status.FAILED_PRECONDITION.withDescription("etcdserver: rpc not supported for learner");
    try (FakeMember learner = new FakeMember(observer -> observer.onError(refusal.asException()));
        FakeMember voter = new FakeMember(EtcdRequestsIT::succeed);
        EtcdApplier applier = prepare(learner.endpoint() + "," + voter.endpoint())) {
      untilAnswered(applier);
      assertThat(learner.asked).hasValue(1);
      assertThat(voter.asked).hasValue(1);
    }
  }

  /** A login costs etcd more than many requests, which an overloaded member cannot afford. */
  @Test
  void logsInAgainOnlyIfTheMemberForgotTheToken() throws Exception {
    Queue<Status> failures = new ConcurrentLinkedQueue<>();
    failures.add(Status.UNAVAILABLE.withDescription("etcdserver: request timed out"));
    failures.add(Status.DEADLINE_EXCEEDED);
    try (FakeMember member =
            new FakeMember(observer -> {
              if (failures.isEmpty()) {
                succeed(observer);
              } else {
                observer.onError(failures.remove().asException());
              }
            });
        EtcdApplier applier =
            EtcdApplier.prepare(
                ReaderRun.config(
                    member.endpoint(), EtcdConfig.USER, "root", EtcdConfig.PASSWORD, "secret"),
                "a",
                Duration.ofMinutes(1))) {
      untilAnswered(applier);
      assertThat(member.asked).hasValue(3);
      assertThat(member.logins).hasValue(1);

      failures.add(Status.UNAUTHENTICATED.withDescription("etcdserver: invalid auth token"));
      applier.refresh();
      assertThat(member.logins).hasValue(2);
    }
  }

  @Test
  void timesOutWithoutCancellingTheRequest() throws Exception {
    Queue<StreamObserver<RangeResponse>> unanswered = new ConcurrentLinkedQueue<>();
    try (FakeMember slow = new FakeMember(unanswered::add);
        EtcdApplier applier = prepare(slow.endpoint(), EtcdConfig.REQUEST_TIMEOUT, "60000")) {
      assertThatThrownBy(applier::keepUp).isInstanceOf(UnansweredException.class);
      assertThatThrownBy(applier::keepUp).isInstanceOf(UnansweredException.class);
      Awaitility.await().until(() -> !unanswered.isEmpty());
      succeed(unanswered.remove());
      untilAnswered(applier);
      assertThat(slow.asked).as("the first request was waited for").hasValue(1);
    }
  }

  @Test
  void resumesOnceAFullTargetHasSpaceAgain() throws Exception {
    try (EtcdCluster cluster = EtcdCluster.start(directory, 1, "--quota-backend-bytes", "4000000");
        EtcdClient client = new EtcdClient(cluster.endpoint(0));
        EtcdApplier applier = prepare(cluster.endpoint(0))) {
      untilAnswered(applier);
      fill(client);
      applier.apply(put(1, "v1"));
      RsmException full =
          Awaitility.await()
              .until(
                  () -> catchThrowableOfType(RsmException.class, applier::keepUp),
                  e -> !(e instanceof UnansweredException));
      assertThat(full.retriable()).isTrue();
      assertThat(full)
          .hasMessageContaining("space exceeded")
          .hasMessageContaining("etcdctl alarm disarm")
          .hasMessageContaining("--quota-backend-bytes")
          .hasMessageNotContaining("unreachable");
      makeRoom(client, cluster.port(0));
      untilAnswered(applier);
      assertThat(applier.applied()).isEqualTo(1);
      assertThat(client.content()).containsEntry("k", "v1");
    }
  }

  private static void fill(EtcdClient client) {
    String value = "x".repeat(900_000);
    assertThatThrownBy(
            () -> {
              for (int i = 0; i < 100; i++) {
                client.put("filler", value);
              }
            })
        .isInstanceOf(StatusRuntimeException.class)
        .hasMessageContaining("space exceeded");
  }

  private static void makeRoom(EtcdClient client, int port) {
    client.compact(client.delete("filler"));
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
    MaintenanceGrpc.MaintenanceBlockingStub maintenance = MaintenanceGrpc.newBlockingStub(channel);
    maintenance.defragment(DefragmentRequest.getDefaultInstance());
    for (AlarmMember alarm : maintenance.alarm(AlarmRequest.getDefaultInstance()).getAlarmsList()) {
      maintenance.alarm(
          AlarmRequest.newBuilder()
              .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
              .setMemberID(alarm.getMemberID())
              .setAlarm(alarm.getAlarm())
              .build());
    }
    channel.shutdownNow();
  }

  @Test
  void aUserIsNoErrorWhereAuthenticationIsOffAndLogsInOnceItIsOn() throws Exception {
    String[] login = {EtcdConfig.USER, "root", EtcdConfig.PASSWORD, "secret"};
    try (EtcdCluster cluster = EtcdCluster.start(directory, 1);
        EtcdApplier applier = prepare(cluster.endpoint(0), login)) {
      applyUntilAnswered(applier, 1);
      EtcdSecurityIT.enableAuthentication(cluster);
      applyUntilAnswered(applier, 2);
    }
  }

  private static void applyUntilAnswered(EtcdApplier applier, long sequence) throws Exception {
    untilAnswered(applier);
    applier.apply(put(sequence, "v"));
    untilAnswered(applier);
    assertThat(applier.applied()).isEqualTo(sequence);
  }
}
