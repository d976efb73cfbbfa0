package io.picsou.standby.promotion;

import static io.picsou.etcd.client.EtcdClient.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.etcd.jetcd.api.AlarmRequest;
import io.etcd.jetcd.api.AlarmType;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.common.local.LocalPorts;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.Etcdctl;
import io.picsou.etcd.client.TestCertificate;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.connection.MemberMetrics;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.replication.codec.StoredNumber;
import io.picsou.etcd.replication.lease.SourceFact;
import io.picsou.etcd.replication.readiness.StatusPoller;
import io.picsou.etcd.replication.readiness.Storage;
import io.picsou.etcd.replication.records.Fence;
import io.picsou.rsm.RsmException;
import io.picsou.testkit.TcpProxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Promotes standbys with unusual limits, and standbys whose keys change meanwhile. The tests write
 * the keys and lease records as a mirror does.
 */
@Tag("slow")
class PromotionChecksIT {
  private static final String APP = "app/";
  private static final String LOCKS = APP + "locks/";
  private static final String QUOTA = "--quota-backend-bytes=";
  private static final long SOURCE_REVISION = 200;
  private static final Map<String, String> GUEST =
      Map.of(EtcdConfig.USER, "guest", EtcdConfig.PASSWORD, "secret");
  private static final Map<String, String> ROOT =
      Map.of(EtcdConfig.USER, "root", EtcdConfig.PASSWORD, "secret");

  @TempDir private Path directory;
  private final List<String> output = new ArrayList<>();
  private EtcdCluster cluster;
  private EtcdClient client;

  private void start(String... flags) {
    cluster = EtcdCluster.start(directory.resolve("standby"), 1, flags);
    client = cluster.client(0);
    for (String prefix : List.of(APP, "other/")) {
      recordThatLeasesAreReplicated(standby(prefix, Map.of()), SourceFact.REVISION, 1);
    }
  }

  private void recordThatLeasesAreReplicated(Standby standby, SourceFact fact, long value) {
    client.put(
        standby.leaseKeys().fact(fact).toStringUtf8(), StoredNumber.encode(value).toStringUtf8());
  }

  private void addGuest(List<String> written, List<String> read) {
    Etcdctl.addUser(cluster, "guest", written, read);
    Etcdctl.enableAuthentication(cluster);
    client.close();
    client = new EtcdClient(cluster.endpoint(0), ROOT);
  }

  @AfterEach
  void stop() {
    if (client != null) {
      client.close();
    }
    cluster.close();
  }

  private Standby standby(String prefix, Map<String, String> login) {
    Map<String, String> settings = new HashMap<>(login);
    settings.putIfAbsent(EtcdConfig.ENDPOINTS, cluster.endpoints());
    return new Standby(
        EtcdConfig.of(settings),
        bytes("picsou/mirror/" + prefix),
        KeyIntervals.ofPrefixes(List.of(bytes(prefix))),
        SOURCE_REVISION,
        SOURCE_REVISION);
  }

  private Standby standby() {
    return standby(APP, Map.of());
  }

  /** Adds keys that share a lease, and that were created at the source in descending order. */
  private void addLeased(String prefix, int count, int valueBytes, int ttl) {
    String records = standby(prefix, Map.of()).leaseKeys().prefix().toStringUtf8();
    String lease = Integer.toHexString(ttl);
    client.put(records + String.format(Locale.ROOT, "ttl/%016x", ttl), "v1 " + lease + ":" + ttl);
    for (int i = 0; i < count; i++) {
      String key = prefix + String.format(Locale.ROOT, "locks/%d/%05d", ttl, i);
      client.txn(
          List.of(
              EtcdClient.putOp(key, "v".repeat(valueBytes)),
              EtcdClient.putOp(
                  records + "key/" + key, "v1 lease=" + lease + " created=" + (count - i))));
    }
  }

  private void addPlain(int count, int valueBytes) {
    for (int i = 0; i < count; i++) {
      client.put(APP + "plain/" + i, "v".repeat(valueBytes));
    }
  }

  private void fence() {
    client.put("picsou/mirror/" + APP, Fence.value("promoted").toStringUtf8());
  }

  private List<KeyValue> keys(String prefix) {
    List<KeyValue> keys = new ArrayList<>();
    client.read(keys::add);
    return keys.stream().filter(each -> each.getKey().startsWith(bytes(prefix))).toList();
  }

  /** Returns the storage once etcd has committed all writes, which a compaction makes it do. */
  private Storage storage() throws InterruptedException {
    client.compact(client.put("flush", ""));
    return Storage.read(standby().config());
  }

  private void assertRefused(Standby standby, String... words) {
    long revision = client.revision();
    assertThatThrownBy(() -> Pair.readiness(standby)).hasMessageContainingAll(words);
    assertThatThrownBy(() -> new Promotion(Set.of()).check(standby)).hasMessageContainingAll(words);
    assertThat(client.revision()).isEqualTo(revision);
  }

  private void assertPromotes(Standby standby, Skip... skipped) throws InterruptedException {
    Map<String, String> before = client.content(APP);
    Pair.readiness(standby, skipped);
    Pair.prepareClients(standby, output::add, skipped);
    assertThat(client.content(APP)).isEqualTo(before);
    assertThat(keys(LOCKS)).allMatch(key -> key.getLease() != 0);
    assertThat(output).anyMatch(line -> line.startsWith("Verified "));
    client.put("client", "may write");
  }

  @ParameterizedTest
  @CsvSource({"20, 600", "1000, 300", "1700, 300", "4100, 200", "100000, 20"})
  void theEstimateCoversTheGrowthOfTheDatabase(int valueBytes, int count) throws Exception {
    start();
    addLeased(APP, count, valueBytes, 600);
    addPlain(count, valueBytes);
    Standby standby = standby();
    long before = storage().usedBytes();
    Standby far =
        new Standby(
            standby.config(), standby.checkpointKey(), standby.scope(), 1, client.revision());
    String space =
        Pair.readiness(far).stream()
            .filter(line -> line.startsWith("A promotion needs"))
            .findAny()
            .orElseThrow();
    double estimate = Double.parseDouble(space.split(" ")[4]) * (1 << 20);
    assertPromotes(far);
    double growth = (double) storage().fileBytes() - before;
    assertThat(estimate).as(space).isBetween(growth, 2 * growth);
  }

  @Test
  void aPromotionThatExceedsTheQuotaIsRefusedUnlessItSkipsTheOrder() throws Exception {
    start(QUOTA + (6 << 20));
    addLeased(APP, 40, 50_000, 600);
    assertThat(storage().quotaBytes()).isEqualTo(6 << 20);
    assertRefused(standby(), "quota of 6.0 MiB", "--skip order");
    assertPromotes(standby(), Skip.ORDER);
  }

  @Test
  void leasesThatExceedTheQuotaAreRefusedUnlessTheyAreSkipped() throws Exception {
    start(QUOTA + (6 << 20));
    addLeased(APP, 70, 50_000, 600);
    storage();
    Map<String, String> before = client.content(APP);
    assertRefused(standby(), "--skip leases. ");
    new Promotion(Set.of(Skip.QUOTA)).check(standby());
    Pair.prepareClients(standby(), output::add, Skip.LEASES);
    assertThat(client.content(APP)).isEqualTo(before);
    assertThat(output)
        .anyMatch(line -> line.startsWith("warning: 70 keys will have no lease"))
        .contains("Verified 70 keys: the promotion has changed no value.");
    client.put("client", "may write");
  }

  @Test
  void aGapThatExceedsTheQuotaIsRefusedUnlessTheRevisionStays() throws Exception {
    start(QUOTA + (6 << 20));
    addLeased(APP, 3, 1, 600);
    Standby near = standby();
    Standby far = new Standby(near.config(), near.checkpointKey(), near.scope(), 1, 200_000);
    assertRefused(far, "--skip revision");
    assertPromotes(far, Skip.REVISION);
    assertThat(output).anyMatch(line -> line.startsWith("warning: The revision was not raised"));
  }

  @Test
  void theRangesOfACommandShareTheQuota() throws Exception {
    start(QUOTA + (6 << 20));
    addLeased(APP, 20, 50_000, 600);
    addLeased("other/", 20, 50_000, 600);
    storage();
    Standby other = standby("other/", Map.of());
    new Promotion(Set.of()).check(other);
    Promotion both = new Promotion(Set.of());
    both.check(standby());
    both.check(standby());
    assertThatThrownBy(() -> both.check(other)).hasMessageContaining("quota");
  }

  @Test
  void anAlarmIsReportedAndChecksRaiseNone() throws Exception {
    start(QUOTA + (1 << 20));
    addPlain(8, 110_000);
    storage();
    assertRefused(standby(), "leaves room for 0.0 MiB", "etcdctl defrag");
    assertThat(Etcdctl.isFull(cluster)).isFalse();
    assertThatThrownBy(() -> addPlain(1, 500_000)).hasMessageContaining("space exceeded");
    assertRefused(standby(), "alarm NOSPACE", "etcdctl alarm disarm");
  }

  @Test
  void theQuotaIsReadOverTlsAndPastAMemberThatIsDown() throws Exception {
    TestCertificate certificate = TestCertificate.renew(directory);
    List<String> flags = new ArrayList<>(List.of(certificate.flags()));
    flags.add(QUOTA + 123_456_789);
    cluster = EtcdCluster.start(directory, 3, certificate.settings(), flags.toArray(String[]::new));
    cluster.kill(0);
    EtcdConfig config = standby(APP, certificate.settings()).config();
    assertThat(Storage.read(config).quotaBytes()).isEqualTo(123_456_789);
    assertThat(
            MemberMetrics.read(config, cluster.endpoint(1))
                .gauge("etcd_server_quota_backend_bytes"))
        .isEqualTo(123_456_789);
    assertThat(MemberMetrics.read(config, cluster.endpoint(0)).text()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void transactionsAdaptToLowLimits(boolean throughProxy) throws Exception {
    start("--max-txn-ops=" + (throughProxy ? 50 : 4), "--max-request-bytes=8192", QUOTA + -1);
    addLeased(APP, 60, 1_000, 600);
    addLeased(APP, 60, 1, 700);
    addPlain(60, 1);
    String endpoint = throughProxy ? cluster.startProxy() : cluster.endpoints();
    assertPromotes(standby(APP, Map.of(EtcdConfig.ENDPOINTS, endpoint)));
    assertThat(keys(APP)).allMatch(key -> key.getModRevision() > SOURCE_REVISION);
  }

  @Test
  void limitsThatAreTooLowAreRefused() throws Exception {
    start("--max-txn-ops=3");
    assertRefused(standby(), "--max-txn-ops is too low");
  }

  @Test
  void aKeyThatCannotBeCreatedAgainIsNeverDeleted() throws Exception {
    start("--max-request-bytes=8192");
    addLeased(APP, 2, 8_000, 600);
    assertRefused(standby(), LOCKS + "600/", "--max-request-bytes", "--skip order");
    assertPromotes(standby(), Skip.ORDER);
  }

  @Test
  void theDryRunPredictsWhetherTheUserMayCompact() throws Exception {
    start();
    addLeased(APP, 2, 1, 600);
    addGuest(List.of(APP, "picsou/mirror/"), List.of());
    Standby standby = standby(APP, GUEST);
    boolean denied;
    try (EtcdClient guest = new EtcdClient(cluster.endpoint(0), GUEST)) {
      denied = catchThrowable(() -> guest.compact(2)) != null;
    }
    if (denied) {
      assertRefused(standby, Promotion.MAY_NOT_COMPACT, "--skip compaction");
      assertPromotes(standby, Skip.COMPACTION);
      assertThat(output).last().asString().contains("run `etcdctl compact", "as root");
      client.compact(client.revision());
    }
    assertPromotes(standby);
    assertThat(output).last().asString().startsWith(denied ? "Verified" : "Compacted");
  }

  /** Some releases of etcd give their status only to root. */
  @Test
  void aUserWhoIsNotRootSeesTheSizeAndTheAlarms() throws Exception {
    start();
    addLeased(APP, 2, 1, 600);
    addGuest(List.of(APP, "picsou/mirror/"), List.of());
    Standby standby = standby(APP, GUEST);
    try (KvClient guest = new KvClient(standby.config(), Duration.ZERO)) {
      StatusPoller status = new StatusPoller(guest);
      await().until(() -> status.poll().getDbSizeInUse() > 0);
    }
    AlarmRequest alarm =
        AlarmRequest.newBuilder()
            .setAction(AlarmRequest.AlarmAction.ACTIVATE)
            .setMemberID(1)
            .setAlarm(AlarmType.NOSPACE)
            .build();
    client.member().maintenanceAsync().alarm(alarm).get();

    assertRefused(standby, "the alarm NOSPACE");
  }

  @Test
  void aUserWhoMayNotWriteTheKeysIsRefused() throws Exception {
    start();
    addLeased(APP, 2, 1, 600);
    addGuest(List.of("picsou/mirror/"), List.of(APP));
    assertRefused(standby(APP, GUEST), "may not write");
  }

  @Test
  void allModRevisionsExceedThoseOfTheSource() throws Exception {
    start();
    addPlain(150, 1);
    client.put("outside", "1");
    KeyValue outside = client.get("outside");
    assertThat(Pair.readiness(standby())).anyMatch(line -> line.contains("writes 150 keys again"));
    assertPromotes(standby());
    assertThat(keys(APP)).hasSize(150).allMatch(key -> key.getModRevision() > SOURCE_REVISION);
    assertThat(client.get("outside")).isEqualTo(outside);
    assertThat(Pair.readiness(standby())).noneMatch(line -> line.contains("keys again"));
  }

  @Test
  void withoutRoomToWriteTheKeysAgainAPromotionMustSkipThat() throws Exception {
    start(QUOTA + (6 << 20));
    addPlain(35, 100_000);
    storage();
    assertRefused(standby(), "mod revision", "quota", "--skip rewrite");
    new Promotion(Set.of(Skip.QUOTA)).check(standby());
    assertPromotes(standby(), Skip.REWRITE);
    assertThat(output).anyMatch(line -> line.contains("not guaranteed"));
  }

  /** Before etcd 3.6, only {@code /metrics} has the quota, and this proxy does not serve it. */
  @Test
  void theKeysAreWrittenAgainEvenIfTheQuotaIsUnknown() throws Exception {
    start();
    addPlain(20, 100_000);
    int closed = LocalPorts.next();
    try (TcpProxy proxy =
        TcpProxy.routing(request -> request.startsWith("GET") ? closed : cluster.port(0))) {
      assertPromotes(standby(APP, Map.of(EtcdConfig.ENDPOINTS, proxy.endpoint())));
    }
    assertThat(keys(APP)).allMatch(key -> key.getModRevision() > SOURCE_REVISION);
  }

  @Test
  void aGapThatWritesCannotCloseIsRefusedUnlessTheRevisionStays() throws Exception {
    start();
    addPlain(1, 1);
    Standby near = standby();
    Standby far = new Standby(near.config(), near.checkpointKey(), near.scope(), 1, 1_000_000);
    assertRefused(far, "--bump-revision", "--skip revision");
    assertPromotes(far, Skip.REVISION);
  }

  @Test
  void oneOptionOvercomesAllObjections() throws Exception {
    start();
    addPlain(1, 1);
    client.delete(standby().leaseKeys().fact(SourceFact.REVISION).toStringUtf8());
    Standby near = standby();
    assertRefused(near, "leases were not replicated", "--skip leases");
    Standby far = new Standby(near.config(), near.checkpointKey(), near.scope(), 1, 1_000_000);
    assertThatThrownBy(() -> Pair.readiness(far))
        .isInstanceOfSatisfying(
            PromotionRefusedException.class,
            refusal -> assertThat(refusal.skipOption()).hasValue("leases,revision"));
    assertPromotes(far, Skip.LEASES, Skip.REVISION);
  }

  private static Consumer<String> when(String prefix, Runnable action) {
    return line -> {
      if (line.strip().startsWith(prefix)) {
        action.run();
      }
    };
  }

  private void interruptAt(String prefix) {
    Runnable interrupt =
        () -> {
          throw new CancellationException();
        };
    assertThatThrownBy(() -> Pair.prepareClients(standby(), when(prefix, interrupt)))
        .isInstanceOf(CancellationException.class);
  }

  @ParameterizedTest
  @CsvSource({
    "fence, put, plain/0, some of the 2 keys without a lease differ",
    "raising, delete, plain/0, 1 keys without a lease instead of 2",
    "raising, put, locks/600/00000, 1 keys with their lease instead of 2",
    "Restored, put, new, 3 keys without a lease instead of 2",
    "Restored, delete, locks/600/00001, 1 keys with their lease instead of 2"
  })
  void theVerificationFindsAChangeAlsoAfterAnInterruption(
      String moment, String change, String key, String finding) throws Exception {
    start();
    addPlain(2, 1);
    addLeased(APP, 2, 1, 600);
    fence();
    if (!moment.equals("fence")) {
      interruptAt(moment);
      client.compact(client.revision());
    }
    if (change.equals("put")) {
      client.put(APP + key, "changed");
    } else {
      client.delete(APP + key);
    }
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThatThrownBy(() -> Pair.prepareClients(standby(), output::add))
          .isInstanceOf(RsmException.class)
          .hasMessageContainingAll(finding, "--skip verification");
    }
    assertThat(Pair.prepareClients(standby(), output::add, Skip.VERIFICATION)).isTrue();
    assertThat(client.content("picsou/mirror/picsou/").values()).containsOnly("v1 1");
  }

  @Test
  void savedKeysAreCreatedAgainEvenIfTheOrderIsSkipped() throws Exception {
    start("--max-request-bytes=8192");
    addLeased(APP, 3, 8_000, 600);
    String key = LOCKS + "600/00001";
    client.put(
        standby().leaseKeys().record(bytes(key)).toStringUtf8(),
        "v1 lease=258 created=2 value=saved");
    client.delete(key);
    assertRefused(standby(), "deleted 1 keys", "--skip order");
    Pair.prepareClients(standby(), output::add, Skip.ORDER);
    assertThat(client.content(LOCKS)).hasSize(3).containsEntry(key, "saved");
    assertThat(keys(LOCKS)).allMatch(each -> each.getLease() != 0);
  }

  @Test
  void leasesAreRenewedUntilClientsAreAdmitted() throws Exception {
    start();
    addLeased(APP, 2, 1, 3);
    fence();
    Pair.prepareClients(
        standby(),
        line -> {
          if (line.startsWith("Restored")) {
            long later = client.grant(5);
            await().until(() -> !client.isAlive(later));
          }
        });
    assertThat(client.count(LOCKS)).isEqualTo(2);
    await().until(() -> client.count(LOCKS) == 0);
  }

  @Test
  void theCheckOfARepeatedPromotionRenewsTheEarlierLeases() throws Exception {
    start();
    addLeased(APP, 2, 1, 5);
    fence();
    interruptAt("Restored");
    List<KeyValue> restored = keys(LOCKS);
    Promotion promotion = new Promotion(Set.of());
    promotion.check(standby());
    long later = client.grant(7);
    await().atMost(Duration.ofMinutes(1)).until(() -> !client.isAlive(later));
    Pair.prepareClients(promotion, standby(), output::add);
    assertThat(keys(LOCKS)).hasSize(2).isEqualTo(restored);
  }

  @Test
  void theDryRunSaysWhatSkippingTheOrderSaves() throws Exception {
    start();
    addLeased(APP, 3, 1, 600);
    assertThat(Pair.readiness(standby()))
        .anyMatch(line -> line.matches("With --skip order, it would take .* s less\\..*"));
    assertThat(Pair.readiness(standby(), Skip.ORDER))
        .noneMatch(line -> line.contains("--skip order"));
  }

  @Test
  void withoutADrainOrABumpTheRevisionIsNotPromised() throws Exception {
    start();
    addPlain(1, 1);
    Standby sink =
        new Standby(
            standby().config(),
            bytes("picsou/applied/a"),
            standby().scope(),
            10,
            10,
            0,
            0,
            0,
            key -> false);
    recordThatLeasesAreReplicated(sink, SourceFact.SHIFT, 0);
    assertThat(Pair.readiness(sink)).doesNotContain(Readiness.MAY_GO_BACKWARDS);
    assertThat(Pair.readiness(sink, Skip.DRAIN)).contains(Readiness.MAY_GO_BACKWARDS);
    assertThat(Pair.prepareClients(sink, output::add, Skip.DRAIN)).isFalse();
    assertThat(output)
        .contains(Readiness.MAY_GO_BACKWARDS, "Wrote 1 key again without changing any value.")
        .noneMatch(line -> line.contains("does not go backwards"));
  }

  @Test
  void keysThatExpireDuringAnInterruptionAreRecoveredInOrder() throws Exception {
    start();
    addLeased(APP, 2, 1, 4);
    addLeased(APP, 3, 1, 600);
    fence();
    Map<String, String> atFence = client.content(APP);
    interruptAt("Restored");
    await().until(() -> client.count(LOCKS) == 3);
    Pair.prepareClients(standby(), output::add);
    assertThat(client.content(APP)).isEqualTo(atFence);
    KeyValue recovered = client.get(LOCKS + "4/00000");
    assertThat(client.grantedTtl(recovered.getLease())).isEqualTo(4);
    assertThat(recovered.getCreateRevision())
        .isLessThan(client.get(LOCKS + "600/00000").getCreateRevision());
  }

  @Test
  void keysThatExpireAndAreCompactedDuringAnInterruptionAreNoDifference() throws Exception {
    start();
    addLeased(APP, 2, 1, 2);
    addLeased(APP, 3, 1, 600);
    fence();
    interruptAt("Restored");
    await().until(() -> client.count(LOCKS) == 3);
    client.compact(client.revision());
    assertPromotes(standby());
    assertThat(output)
        .contains(
            "Verified 3 keys, including 3 with a lease: the promotion has changed no value. Meanwhile, 2 more keys expired.");
  }

  @Test
  void theLastKnownRevisionOfALostSourceIsExceededOrRefused() throws Exception {
    start();
    addPlain(1, 1);
    Standby plain = standby();
    Standby near =
        new Standby(
            plain.config(),
            plain.checkpointKey(),
            plain.scope(),
            10,
            10,
            0,
            9_000,
            0,
            key -> false);
    assertThat(Pair.readiness(near))
        .anyMatch(line -> line.contains("source has reached revision 9000,"));
    Standby far =
        new Standby(
            plain.config(),
            plain.checkpointKey(),
            plain.scope(),
            10,
            10,
            0,
            9_000_000,
            0,
            key -> false);
    assertRefused(far, "9,000,000", "--skip revision");
    assertPromotes(far, Skip.REVISION);
  }
}
