package io.picsou.etcd.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberAddRequest;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.MemberRemoveRequest;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.picsou.core.entry.Entry;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.replication.read.EtcdLogReader;
import io.picsou.etcd.replication.read.EtcdOffset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member lags behind what was read from it, although its cluster has lost no history. */
@Tag("slow")
class EtcdLaggingMemberIT {
  @TempDir Path directory;
  private EtcdCluster cluster;

  @BeforeEach
  void start() {
    cluster = EtcdCluster.start(directory.resolve("a"), 3);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private long revision(int member) {
    try (EtcdClient client = new EtcdClient(cluster.endpoint(member))) {
      return client.revision();
    }
  }

  @Test
  void waitsForALaggingMemberWhileThereIsNoQuorum() throws Exception {
    put(1, "a");
    Awaitility.await().until(() -> revision(0) == 2);
    cluster.pause(0);
    awaitLeaderOf(1);
    put(1, "b");
    put(1, "c");
    Position read = readAll(1, 3);
    cluster.kill(1);
    cluster.kill(2);
    cluster.resume(0);
    String[] settings = {EtcdConfig.STALL_TIMEOUT, "200", EtcdConfig.REQUEST_TIMEOUT, "500"};
    try (EtcdLogReader reader = read.open(0, settings)) {
      Awaitility.await()
          .during(Duration.ofSeconds(3))
          .until(() -> reader.read(1, Duration.ofMillis(100)) == null);
      assertThat(reader.clusterId()).as("the watch is open").isNotNull();
      cluster.restartAll(1, 2);
      put(1, "d");
      assertThat(ReaderRun.entries(reader, 4)).extracting(Entry::sequence).containsExactly(4L);
    }
  }

  @Test
  void resumesOnAReplacedMemberOnceItHasCaughtUp() throws Exception {
    for (int i = 0; i < 50; i++) {
      put(1, "k" + i);
    }
    Awaitility.await().until(() -> revision(0) == 51);
    Position read = readAll(0, 50);
    try (EtcdLogReader reader = read.open(0)) {
      assertThat(reader.read(1, Duration.ofMillis(200))).isNull();
      replaceMember0();
      put(1, "new");
      assertThat(ReaderRun.entries(reader, 51)).extracting(Entry::sequence).containsExactly(51L);
    }
  }

  /** Removes member 0 from the cluster and starts an empty one in its place. */
  private void replaceMember0() throws Exception {
    ManagedChannel channel =
        Grpc.newChannelBuilderForAddress(
                "127.0.0.1", cluster.port(1), InsecureChannelCredentials.create())
            .build();
    String url = cluster.peerUrl(0);
    try {
      changeMembers(channel, url, false);
      cluster.kill(0);
      Files.move(directory.resolve("a/m0"), directory.resolve("removed"));
      changeMembers(channel, url, true);
    } finally {
      channel.shutdownNow();
    }
    cluster.launch(0, "--initial-cluster-state", "existing");
  }

  /**
   * Adds or removes the member with a URL. etcd does so only when all have been connected for five
   * seconds. It may never answer if its leader changes meanwhile, even though the change was made.
   */
  private static void changeMembers(ManagedChannel channel, String url, boolean add) {
    awaitAccepted(() -> {
      ClusterGrpc.ClusterBlockingStub members =
          ClusterGrpc.newBlockingStub(channel).withDeadlineAfter(5, TimeUnit.SECONDS);
      List<Member> listed = listed(members, url);
      if (add && listed.isEmpty()) {
        members.memberAdd(MemberAddRequest.newBuilder().addPeerURLs(url).build());
      }
      for (Member old : add ? List.<Member>of() : listed) {
        members.memberRemove(MemberRemoveRequest.newBuilder().setID(old.getID()).build());
      }
      return listed(members, url).isEmpty() == add ? null : url;
    });
  }

  private static List<Member> listed(ClusterGrpc.ClusterBlockingStub members, String peerUrl) {
    return members.memberList(MemberListRequest.getDefaultInstance()).getMembersList().stream()
        .filter(member -> member.getPeerURLsList().contains(peerUrl))
        .toList();
  }

  private static void awaitAccepted(Callable<?> request) {
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .ignoreExceptions()
        .until(() -> request.call() != null);
  }

  /** The position of a reader, as in a source's offset. */
  private record Position(EtcdCluster cluster, long sequence, String clusterId, String digest) {
    EtcdLogReader open(int member, String... settings) {
      EtcdConfig config = ReaderRun.config(cluster.endpoint(member), settings);
      return EtcdLogReader.open(config, new EtcdOffset(sequence, null, clusterId, digest));
    }
  }

  private Position readAll(int member, long last) throws InterruptedException {
    try (EtcdLogReader reader = new Position(cluster, 0, null, null).open(member)) {
      ReaderRun.entries(reader, last);
      return new Position(cluster, last, reader.clusterId(), reader.offset(last).digest());
    }
  }

  /** Waits until another member is the leader, in case the old leader has stopped. */
  private void awaitLeaderOf(int member) {
    try (EtcdClient client = new EtcdClient(cluster.endpoint(member))) {
      awaitAccepted(client::content);
    }
  }

  private void put(int member, String key) {
    try (EtcdClient client = new EtcdClient(cluster.endpoint(member))) {
      client.put(key, "1");
    }
  }
}
