package io.picsou.etcd.replication.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.picsou.etcd.replication.records.Fence;
import io.picsou.etcd.replication.snapshot.LogNameStore.Applied;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The names that a command finds for the log from side a to side c. */
class LogNameStoreTest {
  private static final String CONNECTOR = "a-to-c-etcd-source";

  private final MemoryEtcd etcd = new MemoryEtcd();
  private final LogNameStore names = new LogNameStore(etcd, "p/");

  private void own(String connector, boolean shared) {
    etcd.put(
        "p/owner/a", new LogOwner(connector, "00000000", 1, true, shared).value().toStringUtf8());
  }

  private boolean isOnlyForThePair() throws InterruptedException {
    return names.isOnlyFor("a", CONNECTOR, "a", "c");
  }

  @Test
  void eachNameIsReservedOnce() throws InterruptedException {
    for (String name : new String[] {"a", "a-to-c", "a-to-c-2", "a-to-c-3"}) {
      assertThat(names.firstFree("a", "c", Set.of())).isEqualTo(name);
      assertThat(names.reserve(name)).isTrue();
      assertThat(names.reserve(name)).isFalse();
    }
  }

  @Test
  void aLogWithoutSnapshotsHasItsNameToo() throws InterruptedException {
    etcd.put("p/sources/a", "v1");

    assertThat(names.firstFree("a", "c", Set.of())).isEqualTo("a-to-c");
    assertThat(names.reserve("a")).isFalse();
  }

  @Test
  void aCheckpointThatIsNotFencedNamesTheLog() throws InterruptedException {
    etcd.put("p/ab", "1");
    etcd.put("p/a-to-cd", "1");
    assertThat(names.applied("a", "c")).isNull();

    etcd.put("p/a-to-c", "7");
    etcd.put("p/a", Fence.value("test").toStringUtf8());
    assertThat(names.applied("a", "c")).isEqualTo(new Applied("a-to-c", false, false));

    etcd.put("p/a-to-c", Fence.value("test").toStringUtf8());
    assertThat(names.applied("a", "c")).isEqualTo(new Applied("a-to-c", true, false));
  }

  @Test
  void aNameThatAnotherConnectorUsesIsNotReused() throws InterruptedException {
    etcd.put("p/sources/a", "v1");
    own(CONNECTOR, false);
    assertThat(isOnlyForThePair()).isTrue();
    own(CONNECTOR, true);
    assertThat(isOnlyForThePair()).isFalse();
    own("a-to-b-etcd-source", false);
    assertThat(isOnlyForThePair()).isFalse();

    etcd.delete(ByteString.copyFromUtf8("p/sources/a"));
    assertThat(isOnlyForThePair()).as("the other log has ended").isTrue();
  }

  @Test
  void withoutAnOwnerTheRoleRecordOfAnotherPairCounts() throws InterruptedException {
    etcd.put("p/sources/a", "v1");
    etcd.put("p/role/c", "");
    assertThat(isOnlyForThePair()).isTrue();

    etcd.put("p/role/b", "");
    assertThat(isOnlyForThePair()).isFalse();
  }
}
