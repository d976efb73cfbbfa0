package io.picsou.etcd.replication.records;

import static org.assertj.core.api.Assertions.assertThat;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.LongRange;

class LinkIdTest {
  private static final LinkId LINK = new LinkId("a-to-b-20260131-235959-123456");

  @Property(seed = "1")
  void allTopicsOfALinkNameIt(
      @ForAll @LongRange(max = 1L << 59) long base,
      @ForAll @LongRange(max = 999) long generation,
      @ForAll boolean topic) {
    LinkId link = base == 0 ? LINK : LINK.startingAfter(base);
    assertThat(
            LinkId.ofTag(
                link.text()
                    + (generation == 0 ? "" : "-" + generation)
                    + (topic ? "-received" : "")))
        .isEqualTo(link);
    assertThat(link.baseRevision()).isEqualTo(base);
  }

  @Property(seed = "1")
  void otherTopicsNameNoLink(@ForAll String topic) {
    assertThat(LinkId.ofTag(topic + "x")).isEqualTo(LinkId.UNKNOWN);
  }
}
