package io.picsou.standby.promotion;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.common.exception.CompactedException;
import io.etcd.jetcd.options.WatchOption;
import io.picsou.standby.promotion.Pair.By;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What jetcd's own client sees of locks, elections, leases and watches after a failover. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class JetcdClientIT {
  private static final long TIMEOUT_SECONDS = 60;
  private static final long SHORT_TTL = 10;
  private static final ByteSequence LOCK = bytes("job");
  private static final ByteSequence ELECTION = bytes("boss");
  private static final ByteSequence ROUTE = bytes("route");

  @TempDir Path directory;

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }

  private static <T> T get(CompletableFuture<T> answer) throws Exception {
    return answer.get(TIMEOUT_SECONDS, SECONDS);
  }

  private static long grant(Client client, long seconds) throws Exception {
    return get(client.getLeaseClient().grant(seconds)).getID();
  }

  private static String leader(Client client) throws Exception {
    return get(client.getElectionClient().leader(ELECTION)).getKv().getValue().toString(UTF_8);
  }

  /** The first candidate has the highest key, so a copy in key order would elect another one. */
  private static List<Long> campaign(Pair pair, Client client) throws Exception {
    List<Long> leases = List.of(grant(client, 600), grant(client, 600), grant(client, 600));
    for (int i = 0; i < leases.size(); i++) {
      var unused =
          client.getElectionClient().campaign(ELECTION, leases.get(2 - i), bytes("candidate " + i));
      int candidates = i + 1;
      await().until(() -> pair.source.count("boss/") == candidates);
    }
    return leases;
  }

  @ParameterizedTest
  @EnumSource
  void clientsCarryOnAtThePromotedStandby(By by) throws Exception {
    try (Pair pair = new Pair(directory, by);
        Client before = Client.builder().endpoints(pair.from.endpoint(0)).build();
        Client after = Client.builder().endpoints(pair.to.endpoint(0)).build()) {
      List<Long> sessions = campaign(pair, before);
      for (int i = 0; i < 200; i++) {
        pair.source.put("route", "v" + i);
      }
      pair.source.compact(pair.source.revision());
      pair.start();
      pair.sync();
      ByteSequence held = get(before.getLockClient().lock(LOCK, grant(before, SHORT_TTL))).getKey();
      long seen = pair.source.revision();

      assertThat(pair.failOver()).isTrue();

      assertThat(get(after.getKVClient().get(held)).getCount()).as("the lock is held").isOne();
      assertElectionKeepsItsOrder(after);
      assertThatThrownBy(() -> get(after.getLeaseClient().keepAliveOnce(sessions.get(0))))
          .as("an old session learns that it has ended")
          .hasMessageContaining("lease not found");
      assertWatchFailsAndResumes(after, seen);
      get(after.getLockClient().lock(LOCK, grant(after, 600)));
      assertThat(get(after.getKVClient().get(held)).getCount()).as("the old holder").isZero();
    }
  }

  private static void assertElectionKeepsItsOrder(Client client) throws Exception {
    for (int i = 0; i < 3; i++) {
      assertThat(leader(client)).isEqualTo("candidate " + i);
      ByteSequence key = get(client.getElectionClient().leader(ELECTION)).getKv().getKey();
      get(
          client
              .getLeaseClient()
              .revoke(get(client.getKVClient().get(key)).getKvs().get(0).getLease()));
    }
  }

  private static void assertWatchFailsAndResumes(Client client, long seen) throws Exception {
    assertThatThrownBy(() -> firstValue(client, seen + 1))
        .hasCauseInstanceOf(CompactedException.class);
    long listed = get(client.getKVClient().get(ROUTE)).getHeader().getRevision();
    get(client.getKVClient().put(ROUTE, bytes("new")));
    assertThat(firstValue(client, listed + 1)).isEqualTo("new");
  }

  private static String firstValue(Client client, long revision) throws Exception {
    CompletableFuture<String> value = new CompletableFuture<>();
    Watch.Listener listener =
        Watch.listener(
            response ->
                response
                    .getEvents()
                    .forEach(
                        event -> value.complete(event.getKeyValue().getValue().toString(UTF_8))),
            failure -> value.completeExceptionally(failure));
    Watch.Watcher watcher =
        client
            .getWatchClient()
            .watch(ROUTE, WatchOption.builder().withRevision(revision).build(), listener);
    try (watcher) {
      return get(value);
    }
  }
}
