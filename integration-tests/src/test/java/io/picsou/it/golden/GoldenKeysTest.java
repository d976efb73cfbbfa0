package io.picsou.it.golden;

import static io.picsou.etcd.client.EtcdClient.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.replication.codec.StoredNumber;
import io.picsou.etcd.replication.conflict.ForeignKeySet;
import io.picsou.etcd.replication.history.MirrorHistory;
import io.picsou.etcd.replication.history.OffsetDigest;
import io.picsou.etcd.replication.history.RaftPosition;
import io.picsou.etcd.replication.lease.Heartbeat;
import io.picsou.etcd.replication.lease.LeaseKeys;
import io.picsou.etcd.replication.lease.LeaseRecord;
import io.picsou.etcd.replication.lease.LeaseSwitch;
import io.picsou.etcd.replication.lease.SourceFact;
import io.picsou.etcd.replication.lease.TtlTable;
import io.picsou.etcd.replication.records.DrainReport;
import io.picsou.etcd.replication.records.Fence;
import io.picsou.etcd.replication.records.LinkId;
import io.picsou.etcd.replication.records.MirrorCheckpoint;
import io.picsou.etcd.replication.records.PartialEntry;
import io.picsou.etcd.replication.records.RewriteRecord;
import io.picsou.etcd.replication.records.RoleRecord;
import io.picsou.etcd.replication.records.RoleRecord.Role;
import io.picsou.etcd.replication.records.SinkCheckpoint;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.etcd.replication.records.SnapshotMarker;
import io.picsou.etcd.replication.snapshot.LogOwner;
import io.picsou.etcd.replication.snapshot.RestoreGuard;
import io.picsou.etcd.replication.timeline.Anchor;
import io.picsou.etcd.replication.timeline.AppliedHistory;
import io.picsou.etcd.replication.timeline.Lineage;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.platform.commons.support.ReflectionSupport;

/** The keys that all releases have stored in etcd. */
class GoldenKeysTest {
  private static final Path PAGE = Path.of("..", "docs", "reference", "stored-keys.md");
  private static final String APPLIED = "picsou/applied/";
  private static final SinkKeys LOG = new SinkKeys(APPLIED, "a");
  private static final ByteString MIRROR_CHECKPOINT = bytes("picsou/mirror//shop/");
  private static final ByteString MIRROR_HISTORY = bytes("picsou/mirror/picsou/history//shop/");
  private static final ByteString MIRROR_ROLE = bytes("picsou/mirror/picsou/role//shop/");

  private static final String LOG_SOURCE = "connectors-a";
  private static final String LOG_TARGET = "connectors-b";
  private static final String OLD_PRIMARY = "mirror-a";
  private static final String NEW_PRIMARY = "mirror-b";

  @ParameterizedTest
  @MethodSource(Golden.RELEASES)
  void theManualListsEveryKey(Path release) throws IOException {
    List<String> documented =
        Pattern.compile("(?m)^\\| `(picsou/[^`]*)`")
            .matcher(Files.readString(PAGE))
            .results()
            .map(row -> row.group(1).replace("LOG", "a").replace("…", ".+"))
            .map(key -> key.replace("PREFIX", "(/shop/|%2Fshop%2F)"))
            .toList();

    for (String cluster : List.of(LOG_SOURCE, LOG_TARGET, OLD_PRIMARY, NEW_PRIMARY)) {
      assertThat(writes(release, cluster))
          .map(write -> write.getKey().toStringUtf8())
          .allMatch(key -> documented.stream().anyMatch(key::matches), "is listed in " + PAGE);
    }
  }

  @ParameterizedTest
  @MethodSource(Golden.RELEASES)
  void theKeysOfASinkAreRead(Path release) throws IOException {
    List<StoredRecord> log = StoredRecord.read(release.resolve("etcd.jsonl"));
    List<ByteString> checkpoints = values(release, LOG_TARGET, LOG.checkpoint());
    KeyValue checkpoint = KeyValue.newBuilder().setVersion(1).setValue(checkpoints.get(0)).build();
    String foreign = last(values(release, LOG_TARGET, LOG.foreignKeys())).toStringUtf8();

    assertThat(log.get(log.size() - 1).offset())
        .containsEntry("seq", SinkCheckpoint.sequence(checkpoint));
    assertThat(Fence.isFence(last(checkpoints))).isTrue();
    assertThat(last(values(release, LOG_TARGET, LOG.state()))).isEqualTo(SinkKeys.COMPLETE);
    assertThat(StoredNumber.decodeOr(last(values(release, LOG_TARGET, LOG.scanned())), 0))
        .isPositive();
    assertThat(ForeignKeySet.parse(foreign).contains(bytes("/local/x"))).isTrue();
    assertThat(ForeignKeySet.parse(foreign)).hasToString(foreign);
  }

  @ParameterizedTest
  @MethodSource(Golden.RELEASES)
  void theKeysOfASourceAreRead(Path release) throws IOException {
    List<ByteString> values = values(release, LOG_SOURCE, LOG.snapshotMarker());
    List<ByteString> markers = values.stream().filter(SnapshotMarker::isMarker).toList();

    assertThat(values(release, LOG_SOURCE, LOG.sourceName())).containsExactly(LeaseSwitch.ON);
    assertThat(markers).map(each -> SnapshotMarker.parse(each).value()).isEqualTo(markers);
    assertThat(SnapshotMarker.parse(markers.get(0)).isFirst()).isTrue();
    assertThat(SnapshotMarker.parse(last(markers)).isEnd()).isTrue();
    assertThat(last(values)).isEqualTo(RestoreGuard.RESTORED);
  }

  @ParameterizedTest
  @MethodSource(Golden.RELEASES)
  void theCheckpointOfAMirrorIsRead(Path release) throws IOException {
    List<ByteString> values = values(release, NEW_PRIMARY, MIRROR_CHECKPOINT);
    List<String> texts =
        values.subList(0, values.size() - 1).stream().map(ByteString::toStringUtf8).toList();

    assertThat(Fence.isFence(last(values))).isTrue();
    assertThat(texts).map(text -> MirrorCheckpoint.parse(text).toString()).isEqualTo(texts);
    assertThat(MirrorCheckpoint.parse(texts.get(0)).complete()).isFalse();
    assertThat(MirrorCheckpoint.parse(last(texts)).complete()).isTrue();
    assertThat(MirrorCheckpoint.parse(last(texts)).prefix()).isEqualTo(bytes("/shop/"));
  }

  static List<Path> releasesSince110() throws IOException {
    return Golden.releases().stream().filter(release -> !release.endsWith("1.0.0")).toList();
  }

  @ParameterizedTest
  @MethodSource("releasesSince110")
  void theHistoryOfAMirrorIsRead(Path release) throws IOException {
    ByteString checkpoint = values(release, NEW_PRIMARY, MIRROR_CHECKPOINT).get(0);
    long lease = MirrorCheckpoint.parse(checkpoint.toStringUtf8()).lease();
    String stored = last(values(release, NEW_PRIMARY, MIRROR_HISTORY)).toStringUtf8();

    assertThat(MirrorHistory.parse(stored, lease).format(lease)).isEqualTo(stored);
    assertThat(MirrorHistory.parse(stored, lease).newestCreated()).isEqualTo(4);
  }

  @ParameterizedTest
  @MethodSource("releasesSince110")
  void theOwnerOfALogIsRead(Path release) throws IOException {
    ByteString stored = last(values(release, "steps-a", LOG.owner()));

    assertThat(LogOwner.parse(stored).value()).isEqualTo(stored);
    assertThat(LogOwner.parse(stored).baseRevision()).isEqualTo(1);
  }

  @ParameterizedTest
  @MethodSource("releasesSince110")
  void theRecordOfAPartialEntryIsRead(Path release) throws IOException {
    String stored = values(release, "steps-b", LOG.partial()).get(0).toStringUtf8();
    PartialEntry partial = PartialEntry.parse(stored);

    assertThat(partial).hasToString(stored);
    assertThat(partial.sequence()).isEqualTo(1);
    assertThat(partial.done()).isBetween(1, 99);
    assertThat(values(release, "steps-b", LOG.state())).startsWith(SinkKeys.INCOMPLETE);
  }

  @ParameterizedTest
  @MethodSource(Golden.RELEASES)
  void roleRecordsAreRead(Path release) throws IOException {
    List<RoleRecord> a = roles(values(release, OLD_PRIMARY, MIRROR_ROLE));
    List<RoleRecord> b = roles(values(release, NEW_PRIMARY, MIRROR_ROLE));
    List<RoleRecord> sink = roles(values(release, LOG_TARGET, bytes(APPLIED + "role/a")));

    assertThat(a)
        .map(RoleRecord::role)
        .containsSubsequence(Role.PRIMARY, Role.DEMOTED, Role.STANDBY);
    assertThat(b)
        .map(RoleRecord::role)
        .containsSubsequence(Role.STANDBY, Role.PROMOTING, Role.PRIMARY);
    assertThat(List.of(last(a), last(b), last(sink))).map(RoleRecord::epoch).containsOnly(1L);
    assertThat(last(a).upstream().id()).isEqualTo(last(b).id());
    assertThat(last(b).branch().promotedAt()).isGreaterThan(last(b).branch().revision());
    assertThat(last(sink).upstream().checkpoint()).isEqualTo(LOG.checkpoint());
  }

  @ParameterizedTest
  @MethodSource(Golden.SINCE_1_2_0)
  void heartbeatsAreRead(Path release) throws IOException {
    ByteString timeKey = LeaseKeys.of(LOG.checkpoint(), APPLIED).fact(SourceFact.TIME);
    long written = StoredNumber.decode(last(values(release, "link-a", LOG.heartbeat())));
    long applied = StoredNumber.decode(last(values(release, "link-b", timeKey)));

    assertThat(last(values(release, "link-a", LOG.ttls())).toStringUtf8())
        .endsWith(" " + Heartbeat.encode(written));
    assertThat(applied).isBetween(written - 120_000, written);
  }

  @ParameterizedTest
  @MethodSource(Golden.SINCE_1_2_0)
  void theLinkOfACheckpointIsRead(Path release) throws IOException {
    ByteString stored = last(values(release, "link-b", LOG.link()));
    KeyValue key = KeyValue.newBuilder().setModRevision(2).setValue(stored).build();
    KeyValue absent = KeyValue.getDefaultInstance();
    LinkId link = LinkId.ofCheckpoint(absent, absent, key);

    assertThat(link.text()).isEqualTo(Samples.LINK_ID);
    assertThat(link.baseRevision()).isEqualTo(1);
  }

  @ParameterizedTest
  @MethodSource(Golden.SINCE_1_2_0)
  void evidenceOfARestoreIsRead(Path release) throws IOException {
    String role = Files.readString(release.resolve("restored.role"));
    String digest = Files.readString(release.resolve("restored.digest"));

    assertThat(RoleRecord.parse(role).branch()).isEqualTo(Samples.RESTORED_ROLE.branch());
    assertThat(OffsetDigest.parse(digest, Samples.REVISION)).isEqualTo(Samples.RESTORED_DIGEST);
    String history = last(values(release, "restored", LOG.history())).toStringUtf8();
    assertThat(RaftPosition.parse(history.replace("v1 raft=", "")))
        .isEqualTo(new RaftPosition(2, 517, 515));
    assertThat(StoredNumber.decodeOr(last(values(release, "restored", LOG.adopted())), 0))
        .isEqualTo(Samples.REVISION);
  }

  @ParameterizedTest
  @MethodSource(Golden.SINCE_1_2_0)
  void theEndOfHeartbeatsAndTheFactsOfASourceAreRead(Path release) throws IOException {
    LeaseKeys target = LeaseKeys.of(LOG.checkpoint(), APPLIED);

    long size = StoredNumber.decode(last(values(release, "quiet-a", bytes(APPLIED + "size/a"))));

    assertThat(last(values(release, "quiet-a", LOG.ttls())).toStringUtf8())
        .endsWith(" " + Heartbeat.encode(Heartbeat.OFF));
    assertThat(StoredNumber.decode(last(values(release, "quiet-b", target.fact(SourceFact.TIME)))))
        .isEqualTo(Heartbeat.OFF);
    assertThat(StoredNumber.decode(last(values(release, "quiet-b", target.fact(SourceFact.SIZE)))))
        .isEqualTo(size);
  }

  /** Replicas read only the mod revision of each other's votes, so the key is what must agree. */
  @ParameterizedTest
  @MethodSource(Golden.SINCE_1_3_0)
  void theVoteOfAReplicaIsFound(Path release) throws IOException {
    assertThat(values(release, "restored", LOG.restoreVote(2))).hasSize(1);
  }

  @ParameterizedTest
  @MethodSource(Golden.SINCE_1_4_0)
  void theHistoryOfALogIsRead(Path release) throws IOException {
    ByteString timeline = last(values(release, "proof-a", LOG.timeline()));
    ByteString past = last(values(release, "proof-a", LOG.pastTimelines()));
    ByteString applied = last(values(release, "proof-b", LOG.digest()));
    Anchor anchor = Anchor.of(KeyValue.newBuilder().setValue(timeline).build());

    assertThat(Lineage.parse(past).value()).isEqualTo(past);
    assertThat(AppliedHistory.parse(applied).value()).isEqualTo(applied);
    assertThat(anchor.timeline().id()).isEqualTo(AppliedHistory.parse(applied).timeline().id());
    assertThat(anchor.timeline().number())
        .isEqualTo(last(Lineage.parse(past).timelines()).number() + 1);
  }

  @ParameterizedTest
  @MethodSource(Golden.SINCE_1_4_0)
  void snapshotRequestsAndTheirIntervalAreRead(Path release) throws IOException {
    List<ByteString> requests = values(release, "requests", LOG.snapshotMarker());

    assertThat(SnapshotMarker.shiftIn(requests.get(0))).isEqualTo(Samples.REVISION);
    assertThat(SnapshotMarker.requestedChunkBytes(requests.get(1))).isEqualTo(Samples.CHUNK_BYTES);
    assertThat(StoredNumber.decode(last(values(release, "proof-a", LOG.snapshotInterval()))))
        .isPositive();
  }

  @ParameterizedTest
  @MethodSource(Golden.SINCE_1_4_0)
  void drainReportsAreRead(Path release) throws IOException {
    assertThat(values(release, "requests", LOG.drainReport(2)))
        .map(each -> DrainReport.parse(each).orElseThrow())
        .isEqualTo(Samples.DRAIN_REPORTS);
  }

  @ParameterizedTest
  @MethodSource(Golden.SINCE_1_4_0)
  void theRecordOfAnUnfinishedReversalIsRead(Path release) throws IOException {
    RoleRecord promoted = last(roles(values(release, "rejoin-b", MIRROR_ROLE)));

    assertThat(roles(values(release, "rejoin-a", MIRROR_ROLE)))
        .filteredOn(each -> each.upstream().link().equals("-"))
        .map(each -> each.upstream().baseRevision())
        .containsOnly(promoted.branch().promotedAt());
  }

  @ParameterizedTest
  @MethodSource(Golden.SINCE_1_5_0)
  void theRandomNumberOfAFirstTimelineIsRead(Path release) throws IOException {
    Lineage lineage = Lineage.parse(last(values(release, "proof-a", LOG.pastTimelines())));
    long number = lineage.timelines().get(0).number();

    assertThat(number).isGreaterThan(Integer.MAX_VALUE);
    assertThat(number % 1_000_000_000).isEqualTo(1);
  }

  @ParameterizedTest
  @MethodSource(Golden.SINCE_1_5_0)
  void aPacedSnapshotIsRecognizedUntilItEnds(Path release) throws IOException {
    List<ByteString> values = values(release, "paced-a", LOG.snapshotMarker());

    assertThat(values).map(SnapshotMarker::isMarker).containsExactly(false, true, true, true);
    assertThat(values).map(SnapshotMarker::isPacing).containsExactly(true, true, true, false);
    // A promotion reads only the mod revision of this key.
    assertThat(values(release, "paced-b", LOG.unchanged())).hasSize(1);
  }

  @ParameterizedTest
  @MethodSource(Golden.SINCE_1_5_0)
  void aManifestThatOnlyCountsThePlainKeysIsRead(Path release) throws Exception {
    ByteString key = LeaseKeys.of(MIRROR_CHECKPOINT, APPLIED).promotion("manifest");
    // The class is package-private.
    Method decode =
        Class.forName("io.picsou.standby.promotion.Manifest")
            .getDeclaredMethod("decode", ByteString.class);

    assertThat(values(release, "bumped-b", key))
        .map(each -> ReflectionSupport.invokeMethod(decode, null, each))
        .extracting("plainKeys", "plainSum", "leased.keys", "isAttached")
        .containsExactly(
            tuple(3L, null, Samples.SESSIONS + 1L, false),
            tuple(3L, null, Samples.SESSIONS + 1L, true));
  }

  @ParameterizedTest
  @MethodSource(Golden.SINCE_1_6_0)
  void aWitnessMatchesTheKeyThatItWasMadeFrom(Path release) throws Exception {
    Lineage lineage = Lineage.parse(last(values(release, "gap-a", LOG.pastTimelines())));
    long anchor = last(lineage.timelines()).last();
    // The class is package-private.
    Class<?> witness = Class.forName("io.picsou.etcd.replication.timeline.Witness");
    Method parse = witness.getDeclaredMethod("parse", String.class);
    Object checksum =
        ReflectionSupport.invokeMethod(
            witness.getDeclaredMethod("checksumOf", KeyValue.class),
            null,
            KeyValue.newBuilder().setValue(bytes("4")).build());

    assertThat(lineage.witnesses())
        .map(each -> ReflectionSupport.invokeMethod(parse, null, each))
        .extracting("key", "created", "modified", "checksum")
        .containsOnly(tuple(bytes("/shop/d"), anchor + 1, anchor + 2, checksum));
  }

  @ParameterizedTest
  @MethodSource(Golden.SINCE_1_6_0)
  void theRecordsOfAGapAndOfARewriteAreRead(Path release) throws IOException {
    assertThat(values(release, "gap-b", LOG.rewrite()))
        .map(each -> KeyValue.newBuilder().setModRevision(Samples.REVISION + 1).setValue(each))
        .map(each -> RewriteRecord.parse(each.build(), KeyIntervals.ALL))
        .isEqualTo(Samples.REWRITES);
    // Commands read only the mod revision of this key.
    assertThat(values(release, "gap-b", LOG.gap())).hasSize(1);
  }

  /** Parses role records, and asserts that storing them again would keep all of their fields. */
  private static List<RoleRecord> roles(List<ByteString> values) {
    List<RoleRecord> roles = new ArrayList<>();
    for (ByteString value : values) {
      roles.add(RoleRecord.parse(value.toStringUtf8()));
      assertThat(last(roles).toString().split(" ")).contains(value.toStringUtf8().split(" "));
    }
    return roles;
  }

  @ParameterizedTest
  @MethodSource(Golden.RELEASES)
  void leaseRecordsAreRead(Path release) throws IOException {
    LeaseKeys ofSink = LeaseKeys.of(LOG.checkpoint(), APPLIED);
    List<StoredRecord> log = StoredRecord.read(release.resolve("etcd.jsonl"));
    ByteString shift = last(values(release, LOG_TARGET, ofSink.fact(SourceFact.SHIFT)));

    assertThat(last(log).offset()).containsEntry("shift", StoredNumber.decode(shift));
    assertLeaseIsRecorded(release, LOG_TARGET, ofSink);
    assertLeaseIsRecorded(release, NEW_PRIMARY, LeaseKeys.of(MIRROR_CHECKPOINT, APPLIED));
  }

  private static void assertLeaseIsRecorded(Path release, String cluster, LeaseKeys keys)
      throws IOException {
    ByteString stored = values(release, cluster, keys.record(bytes("/shop/leased"))).get(0);
    LeaseRecord record = LeaseRecord.decode(stored);
    String table = last(values(release, cluster, keys.table(0))).toStringUtf8();

    assertThat(record.encode()).isEqualTo(stored);
    assertThat(TtlTable.decode(table.substring("v1 ".length())))
        .containsEntry(record.lease().id(), Samples.TTL_SECONDS);
  }

  /** Returns the values that a key has had in a cluster, of which there must be some. */
  private static List<ByteString> values(Path release, String cluster, ByteString key)
      throws IOException {
    List<ByteString> values =
        writes(release, cluster).stream()
            .filter(write -> write.getKey().equals(key))
            .map(KeyValue::getValue)
            .toList();
    assertThat(values).as("values of %s in %s", key.toStringUtf8(), cluster).isNotEmpty();
    return values;
  }

  private static List<KeyValue> writes(Path release, String cluster) throws IOException {
    return Files.readAllLines(release.resolve(cluster + ".keys")).stream()
        .map(line -> line.split("\t", 2))
        .map(each -> KeyValue.newBuilder().setKey(bytes(each[0])).setValue(bytes(each[1])).build())
        .toList();
  }

  private static <T> T last(List<T> list) {
    return list.get(list.size() - 1);
  }
}
