package io.picsou.it.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.etcd.client.EtcdClient;
import io.picsou.it.fixtures.ContainerFixture;
import io.picsou.testcontainers.EtcdPair;
import io.picsou.testcontainers.PicsouContainer.Result;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Follows docs/failover.md with the command of the release archive, in containers. Clients keep
 * writing through three planned switches, and then the primary is lost.
 *
 * <p>It runs alone. On two CPUs, the servers of another test can slow these containers so much that
 * the command gives up on etcd.
 */
@Tag("slow")
@Tag("alone")
@Tag("ci")
class FailoverIT {
  private static final int COMPACTED_KEYS = 500;

  private final FailoverClients clients = new FailoverClients();
  private ContainerFixture fixture;
  private EtcdPair pair;

  @BeforeEach
  void startServers() throws Exception {
    fixture = new ContainerFixture(FailoverIT.class);
    pair = new EtcdPair(fixture.buildRelease());
    pair.withNetwork(fixture.network()).withChanges(fixture::customize).startServers();
  }

  @AfterEach
  void stopServers() {
    clients.close();
    pair.stop();
    fixture.close();
  }

  @Test
  void noAcknowledgedWriteIsLostOrStaleAfterFailovers() {
    putKeysAndCompact();
    clients.writeTo(pair.a());
    assertStartRefusesToOverwriteForeignKeys();
    assertThat(connect(0, "start", "a", "b")).contains("b has all");
    assertThat(connect(0, "stop")).contains("Nothing is copied any more");
    assertThat(connect(0, "start", "a", "b")).contains("started", "b has all");

    assertThat(connect(0, "failover", "b")).contains("a has all");
    assertThat(connect(0, "failover", "a")).contains("b has all");
    assertThat(connect(0, "failover", "b")).contains("a has all");
    assertThat(connect(0, "failover", "b")).as("a repeated command").contains("a has all");
    clients.assertNothingIsLostOrStale(pair.a(), pair.b());

    loseAndRecoverSideB();
    clients.assertNothingIsLostOrStale(pair.a(), pair.b());
  }

  /** Writes keys that are older than etcd's history, so that only a snapshot can copy them. */
  private void putKeysAndCompact() {
    try (EtcdClient client = new EtcdClient(pair.a().endpoint(0))) {
      for (int i = 0; i < COMPACTED_KEYS; i++) {
        clients.put(client, "old/" + i, "x");
      }
      client.compact(client.revision());
    }
  }

  private void assertStartRefusesToOverwriteForeignKeys() {
    pair.b().put("mine", "1");
    assertThat(connect(1, "start", "a", "b")).contains("key mine", "--replace");
    pair.b().delete("mine");
  }

  /** Kills the primary and its worker, after a write that is never replicated. */
  private void loseAndRecoverSideB() {
    pair.workerB().kill();
    pair.b().put("late", "1");
    pair.b().kill(0, 1, 2);
    assertThatThrownBy(() -> pair.failover("a"))
        .hasMessageContainingAll("exited with code 1", "no worker of b answers");
    assertThat(connect(0, "failover", "a", "--lost")).contains("a has no copy yet");

    pair.b().restart(0, 1, 2);
    pair.workerB().restart();
    assertThat(connect(1, "failover", "a")).contains("key late", "--replace");
    assertThat(pair.failoverAfterLoss("a")).contains("b has all");
  }

  /** Runs {@code picsou connect}, asserts its exit code, and returns its output. */
  private String connect(int exitCode, String subcommand, String... arguments) {
    Result result = pair.connect(this::moveClientsWhenAsked, subcommand, arguments);
    assertThat(result.exitCode()).as(result.output()).isEqualTo(exitCode);
    return result.output();
  }

  private void moveClientsWhenAsked(String line) {
    if (line.contains("Stop all clients of")) {
      clients.stop();
    } else if (line.contains("Clients may write to a now")) {
      clients.writeTo(pair.a());
    } else if (line.contains("Clients may write to b now")) {
      clients.writeTo(pair.b());
    }
  }
}
