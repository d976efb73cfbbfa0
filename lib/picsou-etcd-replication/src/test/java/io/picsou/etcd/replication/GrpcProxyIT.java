package io.picsou.etcd.replication;

import static io.picsou.etcd.client.EtcdClient.bytes;
import static io.picsou.etcd.client.EtcdClient.putOp;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Futures;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.grpc.Status;
import io.picsou.core.entry.Entry;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.Etcdctl;
import io.picsou.etcd.client.LastRevision;
import io.picsou.etcd.client.RevisionEvents;
import io.picsou.etcd.client.connection.EtcdErrors;
import io.picsou.etcd.client.connection.EtcdMember;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.watch.RangeWatch;
import io.picsou.etcd.replication.read.EtcdLogReader;
import io.picsou.etcd.replication.read.EtcdOffset;
import io.picsou.rsm.RsmException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests and watches through a real {@code etcd grpc-proxy}. */
@Tag("slow")
class GrpcProxyIT {
  @TempDir Path directory;
  private EtcdCluster cluster;
  private EtcdClient direct;
  private String proxy;

  @BeforeEach
  void start() {
    cluster = EtcdCluster.start(directory, 1);
    direct = cluster.client(0);
    proxy = cluster.startProxy();
  }

  @AfterEach
  void stop() {
    direct.close();
    cluster.close();
  }

  /** The proxy of etcd 3.4 crashes on a request for progress, which would end the watch. */
  @Test
  void anIdleRangeWatchLeavesTheProxyRunning() throws InterruptedException {
    long revision = direct.put("k", "1");
    try (RangeWatch watch = watch(ReaderRun.config(proxy), "k")) {
      revisions(watch, revision - 1, revision);
      assertThat(watch.next(new LastRevision(revision, 0), Duration.ofMillis(1_100))).isNull();
      assertThat(revisions(watch, revision, direct.put("k", "2"))).hasSize(1);
    }
  }

  @Test
  void answersAreThoseOfAMember() {
    direct.put("k", "1");
    direct.compact(direct.put("k", "2"));
    RangeRequest.Builder read = RangeRequest.newBuilder().setKey(bytes("k"));
    List<RequestOp> many = IntStream.range(0, 200).mapToObj(i -> putOp("k" + i, "")).toList();
    PutRequest absent = PutRequest.newBuilder().setKey(bytes("x")).setIgnoreValue(true).build();
    List<Consumer<EtcdClient>> refused =
        List.of(
            client -> client.member().kv().range(read.setRevision(2).build()),
            client -> client.member().kv().range(read.setRevision(99).build()),
            client -> client.member().kv().put(absent),
            client -> client.put("k", "", 17),
            client -> client.revoke(17),
            client -> client.txn(many),
            client -> client.txn(List.of(putOp("k", ""), putOp("k", ""))));
    try (EtcdClient proxied = new EtcdClient(proxy)) {
      for (Consumer<EtcdClient> request : refused) {
        assertThat(error(request, proxied).getCode()).isEqualTo(error(request, direct).getCode());
      }
      // The proxy has its own limit for the size of a request, and so its own error.
      assertThat(error(client -> client.put("k", "x".repeat(1_600_000)), proxied))
          .matches(EtcdErrors::isPermanent)
          .matches(EtcdErrors::exceedsLimit);
      assertThat(proxied.revision()).isEqualTo(3);
      direct.put("k", "3");
      assertThat(proxied.revision()).as("a serializable read is not cached").isEqualTo(4);
    }
    try (EtcdClient proxied = new EtcdClient(proxy)) {
      await().until(() -> proxied.member().kind() == EtcdMember.Kind.PROXY);
      await().until(() -> direct.member().kind() == EtcdMember.Kind.MEMBER);
    }
  }

  private static Status error(Consumer<EtcdClient> request, EtcdClient client) {
    try {
      request.accept(client);
    } catch (RuntimeException e) {
      return Status.fromThrowable(e);
    }
    throw new AssertionError("the request has succeeded");
  }

  @Test
  void readersThatShareTheProxyGetEveryRevision() throws InterruptedException {
    PutRequest put = PutRequest.newBuilder().setKey(bytes("k")).build();
    for (int batch = 0; batch < 25; batch++) {
      IntStream.range(0, 100)
          .mapToObj(i -> direct.member().kvAsync().put(put))
          .toList()
          .forEach(Futures::getUnchecked);
    }
    try (EtcdLogReader first = EtcdLogReader.open(ReaderRun.config(proxy), EtcdOffset.START);
        EtcdLogReader second =
            EtcdLogReader.open(ReaderRun.config(proxy), EtcdOffset.after(2_501))) {
      assertThat(ReaderRun.entries(first, 2_500))
          .extracting(Entry::sequence)
          .isEqualTo(LongStream.rangeClosed(1, 2_500).boxed().toList());
      // The proxy adds the second watch to the first, whose next revision it starts at.
      assertThat(second.read(1 << 20, Duration.ofMillis(200))).isNull();
      direct.put("k", "1");
      direct.put("k", "2");
      assertThat(ReaderRun.entries(first, 2_502)).hasSize(2);
      assertThat(ReaderRun.entries(second, 2_502)).hasSize(1);
    }
    try (RangeWatch current = watch(ReaderRun.config(proxy), "k");
        RangeWatch behind = watch(ReaderRun.config(proxy), "k")) {
      assertThat(revisions(current, 2_502, 2_503)).hasSize(1);
      direct.put("k", "3");
      assertThat(revisions(current, 2_503, 2_504)).hasSize(1);
      assertThat(revisions(behind, 1, 1_001)).hasSize(1_000);
      direct.put("k", "4");
      assertThat(revisions(behind, 1_001, 2_505)).hasSize(1_504);
    }
  }

  @Test
  void aReaderNoticesARestoreThatTheProxyHides() throws InterruptedException {
    Path backup = directory.resolve("backup");
    Etcdctl.save(cluster, backup);
    direct.put("k", "lost");
    EtcdConfig config = ReaderRun.config(proxy, EtcdConfig.STALL_TIMEOUT, "250");
    try (EtcdLogReader reader = EtcdLogReader.open(config, EtcdOffset.START);
        RangeWatch watch = watch(config, "k")) {
      ReaderRun.entries(reader, 1);
      revisions(watch, 1, 2);
      cluster.restore(backup, true);
      assertThatThrownBy(() -> ReaderRun.entries(reader, 2)).hasMessageContaining("restored");
      assertThatThrownBy(() -> revisions(watch, 2, 3))
          .isInstanceOf(HistoryUnavailableException.class);
    }
  }

  @Test
  void refusalsAreFatal() {
    Etcdctl.addUser(cluster, "guest", List.of("own/"), List.of());
    Etcdctl.enableAuthentication(cluster);
    Map.of("secret", "permission denied", "wrong", "login refused")
        .forEach((password, message) -> {
          try (EtcdLogReader reader = EtcdLogReader.open(guest(password), EtcdOffset.START)) {
            assertThatThrownBy(() -> ReaderRun.entries(reader, 1))
                .hasMessageContaining(message)
                .isInstanceOfSatisfying(
                    RsmException.class, e -> assertThat(e.retriable()).isFalse());
          }
        });
  }

  /** The restart invalidates the token, so etcd cancels the watch when the proxy resumes it. */
  @Test
  void aRangeWatchDoesNotStaySilentAfterEtcdHasCancelledIt() {
    long revision = direct.put("own/k", "1");
    try (RangeWatch watch = watch(guest("secret"), "own/")) {
      Etcdctl.addUser(cluster, "guest", List.of("own/"), List.of());
      Etcdctl.enableAuthentication(cluster);
      revisions(watch, revision - 1, revision);
      cluster.kill(0);
      cluster.restart(0);
      Map<String, String> root = Map.of(EtcdConfig.USER, "root", EtcdConfig.PASSWORD, "secret");
      try (EtcdClient client = new EtcdClient(cluster.endpoint(0), root)) {
        client.put("own/k", "2");
      }
      try {
        assertThat(revisions(watch, revision, revision + 1)).containsExactly(revision + 1);
      } catch (HistoryUnavailableException e) {
        // The proxy may also refuse the old token, after which a mirror compares all keys.
        assertThat(e).hasMessageContaining("interrupted");
      }
    }
  }

  private RangeWatch watch(EtcdConfig config, String prefix) {
    RangeRequest any = RangeRequest.newBuilder().setKey(bytes("k")).build();
    String id = Long.toHexString(direct.member().kv().range(any).getHeader().getClusterId());
    return new RangeWatch(config, id, KeyInterval.ofPrefix(bytes(prefix)));
  }

  /** Returns the revisions that a watch delivers after one revision, until it reaches another. */
  private static List<Long> revisions(RangeWatch watch, long after, long until) {
    List<Long> read = new ArrayList<>(List.of(after));
    await()
        .pollInSameThread()
        .atMost(Duration.ofSeconds(60))
        .until(() -> {
          LastRevision last = new LastRevision(read.get(read.size() - 1), 0);
          List<RevisionEvents> next = watch.next(last, Duration.ofMillis(50));
          if (next != null) {
            next.forEach(each -> read.add(each.revision()));
          }
          return read.get(read.size() - 1) >= until;
        });
    return read.subList(1, read.size());
  }

  private EtcdConfig guest(String password) {
    return ReaderRun.config(
        proxy,
        EtcdConfig.USER,
        "guest",
        EtcdConfig.PASSWORD,
        password,
        EtcdConfig.STALL_TIMEOUT,
        "250");
  }
}
