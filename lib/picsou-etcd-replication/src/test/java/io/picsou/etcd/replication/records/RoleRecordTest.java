package io.picsou.etcd.replication.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.keys.ReservedKeys;
import io.picsou.etcd.replication.records.Ancestry.Promotion;
import io.picsou.etcd.replication.records.RoleRecord.Branch;
import io.picsou.etcd.replication.records.RoleRecord.Role;
import io.picsou.etcd.replication.records.RoleRecord.Upstream;
import java.util.List;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.LongRange;

class RoleRecordTest {
  private static final String VERSION_1 =
      "v1 pair=5c1 id=5b1 epoch=2 role=promoting include=/caf%C3%A9%20a,b/ exclude=/x/ source=5a1"
          + " source-cluster=cdf8 source-prefix=/p/ checkpoint=picsou/applied/a link=a-to-b-1"
          + " base=7 branch=812 position=805 promoted-at=90 incomplete=1 has-standby=1";
  private static final String ANCESTRY =
      " cluster=8c2f untracked=1 promotion=2/5b1/738201947561023 discarded=1/5d1/0";

  @Example
  void readsVersion1AndIgnoresNewFields() {
    RoleRecord record = RoleRecord.parse(VERSION_1 + " later=1");
    assertThat(record).hasToString(VERSION_1);
    assertThat(record.scope()).isEqualTo(Scope.of(List.of("/café a,b/"), List.of("/x/")));
    assertThat(record.branch()).isEqualTo(new Branch(812, 805, 90, true));
  }

  @Example
  void keepsTheAncestry() {
    String text = VERSION_1 + ANCESTRY;
    RoleRecord record = RoleRecord.parse(text);
    assertThat(record).hasToString(text);
    assertThat(record.promotion()).isEqualTo(new Promotion(2, "5b1", 738201947561023L));
  }

  /** An older release drops the fields that it does not know when it writes a record again. */
  @Example
  void derivesTheAncestryOfOlderRecords() {
    RoleRecord promoted = RoleRecord.parse(VERSION_1);
    assertThat(promoted.promotion().isSameAs(RoleRecord.parse(VERSION_1 + ANCESTRY).promotion()))
        .isTrue();
    assertThat(promoted.supersedes(RoleRecord.parse("v1 pair=5c1 id=5a1 epoch=1 role=primary")))
        .as("its old primary")
        .isTrue();
    assertThat(promoted.supersedes(RoleRecord.parse("v1 pair=5c1 id=5d1 epoch=1 role=primary")))
        .as("another standby that was promoted")
        .isFalse();
    assertThat(promoted.supersedes(promoted)).isFalse();
    RoleRecord standby = RoleRecord.parse("v1 pair=5c1 id=5a1 epoch=2 role=standby source=5b1");
    assertThat(promoted.ancestry().accountsFor(standby.ancestry())).isTrue();
  }

  @Example
  void boundsTheAncestry() {
    Ancestry first = Ancestry.NONE.then(Promotion.of(1, "a", "1"));
    Ancestry ancestry = first;
    for (int epoch = 2; epoch <= Ancestry.LIMIT + 2; epoch++) {
      Promotion next = Promotion.of(epoch, "a", "" + epoch);
      ancestry = ancestry.then(next).discarding(List.of(next));
    }
    assertThat(ancestry.promotions()).hasSize(Ancestry.LIMIT);
    assertThat(ancestry.discarded()).hasSize(Ancestry.LIMIT);
    assertThat(ancestry.includes(first.last())).isFalse();
    assertThat(ancestry.accountsFor(first)).isTrue();
    assertThat(ancestry.lastDiscardedEpoch()).isEqualTo(Ancestry.LIMIT + 2);
  }

  @Example
  void refusesOtherVersions() {
    assertThatThrownBy(() -> RoleRecord.parse(VERSION_1.replace("v1", "v2")))
        .hasMessageContaining("version 1");
  }

  @Property(seed = "1", tries = 300)
  void keepsAnyPrefix(
      @ForAll byte[] include,
      @ForAll byte[] exclude,
      @ForAll Role role,
      @ForAll @LongRange(min = 0) long number) {
    ByteString prefix = ByteString.copyFrom(include);
    Scope scope = new Scope(List.of(prefix), List.of(ByteString.copyFrom(exclude)));
    RoleRecord record =
        RoleRecord.of("pair", "id", number, role, scope)
            .withUpstream(new Upstream("a b", "", prefix, prefix, "é", number));
    assertThat(RoleRecord.parse(record.toString())).isEqualTo(record);
  }

  @Property(seed = "2", tries = 500)
  void damageIsAnIllegalArgumentOrAnotherRecord(
      @ForAll @IntRange(max = 280) int index, @ForAll char replacement) {
    StringBuilder text = new StringBuilder(VERSION_1 + ANCESTRY);
    text.setCharAt(index, replacement);
    Throwable failure = catchThrowable(() -> RoleRecord.parse(text.toString()));
    assertThat(failure == null || failure instanceof IllegalArgumentException).isTrue();
  }

  @Example
  void comparesScopesByTheirKeys() {
    Scope shop = Scope.of(List.of("/shop/", "/shop/cart/"), List.of());
    Scope withoutCart = Scope.of(List.of("/shop/"), List.of("/shop/cart/"));
    assertThat(shop.isSameAs(Scope.of(List.of("/shop/"), List.of("/mail/")))).isTrue();
    assertThat(shop.contains(withoutCart)).isTrue();
    assertThat(withoutCart.contains(shop)).isFalse();
    assertThat(Scope.ALL.contains(shop)).isTrue();
    assertThat(withoutCart.overlaps(Scope.of(List.of("/shop/cart/1"), List.of()))).isFalse();
  }

  @Example
  void subtractsScopes() {
    Scope shop = Scope.of(List.of("/shop/"), List.of());
    Scope withoutCart = Scope.of(List.of("/shop/"), List.of("/shop/cart/"));
    assertThat(Scope.ALL.without(shop)).isEqualTo(Scope.of(List.of(), List.of("/shop/")));
    assertThat(shop.without(withoutCart)).isEqualTo(Scope.of(List.of("/shop/cart/"), List.of()));
    assertThat(Scope.ALL.without(Scope.of(List.of(), List.of("/shop/")))).isEqualTo(shop);
  }

  /** Writers of all releases stop at a checkpoint that is neither a number nor begins with v1. */
  @Example
  void aFenceIsNoCheckpoint() {
    assertThat(ReservedKeys.isSequence(Fence.value("1"))).isFalse();
    assertThat(Fence.value("").toStringUtf8()).isEqualTo("fenced: ");
  }
}
