package io.picsou.etcd.replication.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.replication.lease.LeaseSwitch;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.etcd.replication.records.SnapshotMarker;
import io.picsou.etcd.replication.records.SnapshotSpeed;
import io.picsou.rsm.RsmException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/**
 * Connectors with random settings use one name in one cluster. Their readers are interleaved
 * between reading the state and writing it. A failure can be reproduced from its seed.
 */
@Tag("slow")
class LogOwnershipModelTest {
  private static final SinkKeys KEYS = new SinkKeys(EtcdConfig.DEFAULT_APPLIED_PREFIX, "a");
  private static final String FIRST = "first";
  private static final int STEPS = 150;

  /** No wait ever ends, so a reader that would be refused is never admitted. */
  private static final EtcdConfig CONFIG =
      EtcdConfig.of(Map.of(EtcdConfig.ENDPOINTS, "a:1", EtcdConfig.ON_COMPACTION, "snapshot"));

  private Random random;
  private MemoryEtcd etcd;
  private List<Reader> readers;

  /** One task, with the real classes that read and write the log's keys. */
  private final class Reader {
    final LogOwner own;
    final SnapshotMarkerStore store;
    final LogAdmission admission;
    final LogRegistration registration;
    boolean hasOffset;
    boolean failed;
    SnapshotMarkerStore.State seen;

    Reader(LogOwner own, String leases, boolean resumes) {
      this.own = own;
      this.hasOffset = resumes;
      LogOwnership ownership = new LogOwnership(own, leases, resumes);
      store = new SnapshotMarkerStore(CONFIG, etcd, "a", ownership);
      admission = new LogAdmission(CONFIG, store, ownership, resumes);
      registration = new LogRegistration(store, ownership, "a", leases, resumes);
    }

    /** Takes the next step of the reader, which takes snapshots all the time. */
    void step() throws InterruptedException {
      if (failed) {
        return;
      }
      try {
        if (!admission.isAdmitted()) {
          admission.check();
        } else if (seen == null) {
          seen = store.read();
          registration.onStateRead(seen);
        } else if (!registration.isWritten()) {
          registration.write();
          hasOffset = true;
          seen = null;
        } else {
          store.write(marker(own), seen.markerRevision());
          seen = null;
        }
      } catch (RsmException e) {
        failed = true;
      }
    }
  }

  private static ByteString marker(LogOwner log) {
    return SnapshotMarker.first(-log.baseRevision(), SnapshotSpeed.full(1), log.keys()).value();
  }

  private LogOwner randomLog(String connector) {
    return new LogOwner(
        connector,
        "0000000" + random.nextInt(2),
        1 + random.nextInt(2),
        random.nextBoolean(),
        false);
  }

  private String randomLeases() {
    return List.of("auto", "auto", "true", "false").get(random.nextInt(4));
  }

  private void begin(long seed) {
    random = new Random(seed);
    etcd = new MemoryEtcd();
    readers = new ArrayList<>();
  }

  private void step() throws InterruptedException {
    if (!readers.isEmpty()) {
      readers.get(random.nextInt(readers.size())).step();
    }
  }

  private void settle(Reader reader) throws InterruptedException {
    for (int i = 0; i < 5; i++) {
      reader.step();
    }
  }

  private LogOwner owner() {
    return LogOwner.of(etcd.get(KEYS.owner()), etcd.get(KEYS.sourceName()));
  }

  private void assertMarkerIsOf(LogOwner log) {
    ByteString value = etcd.get(KEYS.snapshotMarker()).getValue();
    if (SnapshotMarker.isMarker(value)) {
      assertThat(SnapshotMarker.parse(value).keys()).isEqualTo(log.keys());
    }
  }

  @Property(tries = 500, seed = "68")
  void aNewcomerNeverDisturbsARunningLog(@ForAll long seed) throws InterruptedException {
    begin(seed);
    LogOwner first = randomLog(FIRST);
    boolean isOldRelease = random.nextBoolean();
    if (isOldRelease) {
      etcd.put(KEYS.sourceName(), random.nextBoolean() ? LeaseSwitch.ON : LeaseSwitch.OFF);
    } else {
      Reader reader = new Reader(first, randomLeases(), false);
      while (!reader.hasOffset) {
        reader.step();
      }
      readers.add(reader);
    }
    ByteString leaseSwitch = etcd.get(KEYS.sourceName()).getValue();

    for (int i = 0; i < STEPS; i++) {
      switch (random.nextInt(12)) {
        case 0 -> readers.add(new Reader(randomLog("second"), randomLeases(), false));
        case 1 -> readers.add(new Reader(first, "auto", !isOldRelease && random.nextBoolean()));
        case 2 -> etcd.put(KEYS.snapshotMarker(), ByteString.copyFromUtf8("begin"));
        case 3 -> editAnotherConnector();
        case 4 -> {
          if (isOldRelease && etcd.get(KEYS.snapshotMarker()).getVersion() > 0) {
            etcd.put(KEYS.snapshotMarker(), marker(first));
          }
        }
        case 5 -> {
          if (isOldRelease && random.nextInt(5) == 0) {
            readers.add(new Reader(first, "auto", true));
            isOldRelease = false;
          }
        }
        default -> step();
      }
      assertMarkerIsOf(first);
      assertThat(etcd.get(KEYS.sourceName()).getValue()).isEqualTo(leaseSwitch);
      assertThat(readers).noneMatch(each -> each.own.equals(first) && each.failed);
    }

    Reader replica = new Reader(first, "auto", true);
    settle(replica);
    assertThat(replica.store.conflict()).isNull();
    assertTheOwnerMayChangeItsKeys();
  }

  /** Until an upgraded log has recorded its owner, any reader with an offset may become that. */
  private void editAnotherConnector() {
    if (owner() != null && readers.stream().anyMatch(each -> each.hasOffset)) {
      readers.add(new Reader(randomLog("second"), randomLeases(), true));
    }
  }

  private void assertTheOwnerMayChangeItsKeys() throws InterruptedException {
    LogOwner changed = new LogOwner(FIRST, "ffffffff", 1, false, false);
    // Connect restarts all tasks of a connector, and the others read the state before a snapshot.
    readers.removeIf(each -> each.own.connector().equals(FIRST));
    if (owner().shared()) {
      // The sources of a shared log leave the snapshot of other prefixes to the user.
      etcd.put(KEYS.snapshotMarker(), ByteString.copyFromUtf8("begin"));
    }
    settle(new Reader(changed, "true", true));
    readers.forEach(each -> each.seen = null);
    for (int i = 0; i < STEPS; i++) {
      step();
      assertThat(etcd.get(KEYS.snapshotMarker()).getValue()).isEqualTo(marker(changed));
      assertThat(etcd.get(KEYS.sourceName()).getValue()).isEqualTo(LeaseSwitch.ON);
    }
  }

  @Property(tries = 500, seed = "69")
  void oneOfSeveralRacingLogsGetsTheName(@ForAll long seed) throws InterruptedException {
    begin(seed);
    for (String connector : List.of(FIRST, "second", "third")) {
      LogOwner log = randomLog(connector);
      String leases = randomLeases();
      readers.add(new Reader(log, leases, false));
      readers.add(new Reader(log, leases, false));
    }
    for (int i = 0; i < STEPS; i++) {
      step();
    }

    LogOwner owner = owner();
    assertMarkerIsOf(owner);
    for (Reader each : readers) {
      settle(each);
      if (each.own.connector().equals(owner.connector())) {
        assertThat(each.hasOffset).as("a replica of the winner runs").isTrue();
      } else if (each.hasOffset) {
        assertThat(each.own.keys()).isEqualTo(owner.keys());
        assertThat(each.own.baseRevision()).isEqualTo(owner.baseRevision());
        assertThat(owner().shared()).isTrue();
      }
    }
  }

  @Property(tries = 200, seed = "70")
  void theOwnerIsReadAsItWasWritten(@ForAll String connector, @ForAll boolean shared) {
    String name = ByteString.copyFromUtf8(connector).toStringUtf8();
    LogOwner owner = new LogOwner(name, "5d0c1f3a", 812, !shared, shared);

    assertThat(LogOwner.parse(owner.value())).isEqualTo(owner);
    assertThat(LogOwner.parse(ByteString.copyFromUtf8(connector))).isNull();
    assertThat(LogOwner.parse(owner.value().concat(ByteString.copyFromUtf8("%")))).isNull();
  }

  @Property(tries = 20, seed = "71")
  void otherPrefixesRequestASnapshotUnlessTheLogIsShared(
      @ForAll boolean changes, @ForAll boolean isShared) throws InterruptedException {
    begin(0);
    LogOwner first = new LogOwner(FIRST, "00000000", 1, true, false);
    settle(new Reader(first, "auto", false));
    if (isShared) {
      settle(new Reader(new LogOwner("second", first.keys(), 1, true, false), "auto", false));
    }

    Reader restarted =
        new Reader(changes ? new LogOwner(FIRST, "ffffffff", 1, true, false) : first, "auto", true);
    if (changes && isShared) {
      assertThatThrownBy(restarted.registration::write).hasMessageContaining("other prefixes");
    } else {
      restarted.registration.write();
    }

    assertThat(etcd.get(KEYS.snapshotMarker()).getValue())
        .isEqualTo(changes && !isShared ? SnapshotMarker.request(-1) : marker(first));
  }
}
