package io.picsou.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.LastRevision;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.replication.records.MirrorCheckpoint;
import io.picsou.standby.failover.Executor;
import io.picsou.standby.failover.Probes;
import io.picsou.standby.failover.RefusedException;
import io.picsou.standby.failover.Replication;
import io.picsou.standby.failover.RescueFile;
import io.picsou.standby.failover.Site;
import io.picsou.standby.planner.Request;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Disturbs the old primary of a mirror between the transactions that make it a standby. */
@Tag("slow")
class RejoinIT {
  private static final int KEYS = 300;
  private static final long TTL = 900;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @TempDir private Path directory;
  private EtcdCluster a;
  private EtcdCluster b;
  private EtcdClient atA;
  private EtcdClient atB;

  /** The keys of one lock, in the order of their creation. */
  private final List<String> queue = new ArrayList<>();

  @BeforeEach
  void switchToB() {
    a = EtcdCluster.start(directory.resolve("a"), 1);
    b = EtcdCluster.start(directory.resolve("b"), 1);
    atA = a.client(0);
    atB = b.client(0);
    atA.put("/plain", "1");
    for (int i = KEYS; i > 0; i--) {
      queue.add("/lock/" + i);
      atA.put("/lock/" + i, "v" + i, atA.grant(TTL));
    }
    mirror(a, b);
    picsou("promote", b.endpoints(), "--source", a.endpoints());
    atB.put("/plain", "2");
  }

  @AfterEach
  void stop() {
    atA.close();
    atB.close();
    a.close();
    b.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5})
  void itCanBePromotedBeforeEachTransaction(int transaction) {
    String expired = queue.get(KEYS / 2);
    expireAtA(expired);
    interruptBefore(transaction);
    if (transaction == 1) {
      // It is still demoted, and has its old revision.
      picsou("promote", "--lost", a.endpoints(), "--skip=revision");
    } else {
      picsou("promote", "--lost", a.endpoints());
    }
    if (transaction <= 2) {
      queue.remove(expired); // The second transaction creates it again.
    }
    assertQueueAtA();
  }

  @ParameterizedTest(name = "compacted: {0}")
  @ValueSource(booleans = {false, true})
  @Tag("ci")
  void theNextMirrorFinishesIt(boolean compacted) {
    interruptBefore(3);
    expireAtA(queue.get(0));
    if (compacted) {
      atB.revoke(atB.get(queue.remove(KEYS - 1)).getLease());
      atB.compact(atB.revision());
    }
    assertThat(mirror(b, a)).contains(compacted ? "Copying" : "stays a complete copy");
    assertThat(atA.content("/")).isEqualTo(atB.content("/"));
    picsou("promote", "--lost", a.endpoints());
    assertQueueAtA();
  }

  @Test
  void aLeaseMayExpireDuringTheLastBatch() throws InterruptedException {
    rejoin(3, () -> expireAtA(queue.get(0)));
    assertThat(mirror(b, a)).doesNotContain("Copying");
    assertThat(atA.content("/")).isEqualTo(atB.content("/"));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  @Tag("ci")
  void aConcurrentWriteIsKept(int transaction) {
    assertThatThrownBy(() -> rejoin(transaction, () -> atA.put(queue.get(0), "late")))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining(queue.get(0));
    assertThat(atA.content("/")).containsEntry(queue.get(0), "late");
  }

  @Test
  void aConcurrentLockIsKept() {
    assertThatThrownBy(() -> rejoin(1, () -> atA.put("/new", "", atA.grant(TTL))))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("/new");
  }

  @Test
  void aConcurrentDeletionIsFoundAfterACompaction() {
    Runnable delete =
        () -> {
          atA.delete("/plain");
          atA.compact(atA.put("picsou/applied/other", ""));
        };
    assertThatThrownBy(() -> rejoin(1, delete))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("/plain");
  }

  private void expireAtA(String key) {
    atA.revoke(atA.get(key).getLease());
  }

  private void assertQueueAtA() {
    List<KeyValue> keys = queue.stream().map(atA::get).toList();
    assertThat(keys).allMatch(key -> atA.grantedTtl(key.getLease()) == TTL);
    assertThat(keys.stream().map(KeyValue::getCreateRevision)).isSorted().doesNotHaveDuplicates();
  }

  private void interruptBefore(int transaction) {
    assertThatThrownBy(() ->
            rejoin(
                transaction,
                () -> {
                  throw new CancellationException();
                }))
        .isInstanceOf(CancellationException.class);
  }

  /** Runs the plan of a mirror from b to a, and an action before one of its transactions in a. */
  private void rejoin(int transaction, Runnable action) throws InterruptedException {
    try (KvClient source = new KvClient(config(b), TIMEOUT);
        KvClient target = new KvClient(config(a), TIMEOUT)) {
      Site primary = site(b, source);
      String clusterId = Long.toHexString(Probes.clusterId(source));
      Replication replication =
          new Replication() {
            @Override
            public Optional<Replication.Continuation> continuation(long promotedAt) {
              MirrorCheckpoint checkpoint =
                  new MirrorCheckpoint(
                      LastRevision.stored(promotedAt, null),
                      null,
                      clusterId,
                      ByteString.EMPTY,
                      1,
                      primary.addresses(),
                      false);
              return Optional.of(
                  new Replication.Continuation(
                      promotedAt, EtcdClient.bytes(checkpoint.toString()), true));
            }
          };
      Site old = site(a, new Disturbed(target, new AtomicInteger(transaction), action));
      new Executor(primary, old, replication, line -> {}, new RescueFile(directory), TIMEOUT)
          .run(new Request.Replicate(Request.Consent.NONE, Request.Trigger.START, 0));
    }
  }

  private record Disturbed(KvClient etcd, AtomicInteger countdown, Runnable action)
      implements EtcdCaller {
    @Override
    public TxnResponse call(String what, TxnRequest request) throws InterruptedException {
      if (countdown.decrementAndGet() == 0) {
        action.run();
      }
      return etcd.call(what, request);
    }

    @Override
    public RangeResponse range(String what, RangeRequest request) throws InterruptedException {
      return etcd.range(what, request);
    }

    @Override
    public boolean repeated() {
      return etcd.repeated();
    }
  }

  private static EtcdConfig config(EtcdCluster cluster) {
    return EtcdConfig.of(Map.of(EtcdConfig.ENDPOINTS, cluster.endpoints()));
  }

  private static Site site(EtcdCluster cluster, EtcdCaller etcd) {
    String address = cluster.endpoints().replace("http://", "");
    return Site.ofMirror(address, etcd, config(cluster), List.of(address), ByteString.EMPTY);
  }

  private String mirror(EtcdCluster from, EtcdCluster to) {
    return picsou(
        "mirror", from.endpoints(), to.endpoints(), "--until-synced", "--rescue-dir=" + directory);
  }

  private static String picsou(String... arguments) {
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output, true);
    int exitCode = Picsou.commandLine().setOut(writer).setErr(writer).execute(arguments);
    assertThat(exitCode).as("%s", output).isZero();
    return output.toString();
  }
}
