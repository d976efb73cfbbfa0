package io.picsou.core.entry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;

class EntryDigestTest {
  @Property(tries = 300, seed = "1")
  void isTheSameHoweverEntriesAreCut(
      @ForAll @Size(min = 2, max = 40) List<@Size(max = 9) byte[]> payloads,
      @ForAll @IntRange(max = 38) int place) {
    Frame whole = frame(payloads);
    long cut = 1L + place % (payloads.size() - 1);
    EntryDigest digest = new EntryDigest();
    digest.add(whole.slice(1, cut));
    digest.add(Frame.verified(whole.slice(cut + 1, whole.last()).bytes()));

    assertThat(digest.value())
        .isEqualTo(whole.digest())
        .isEqualTo(Frame.verified(whole.bytes()).digest());
  }

  @Property(tries = 300, seed = "1")
  void differsIfAnEntryIsMissingChangedOrMoved(
      @ForAll @Size(min = 2, max = 40) List<@Size(max = 9) byte[]> payloads,
      @ForAll @IntRange(max = 38) int place) {
    Frame whole = frame(payloads);
    int one = place % (payloads.size() - 1);
    List<byte[]> others = new ArrayList<>(payloads);
    others.set(one, new byte[10]);
    List<Integer> order = new ArrayList<>();
    for (int i = 1; i <= payloads.size(); i++) {
      order.add(i);
    }
    List<Integer> allButOne = new ArrayList<>(order);
    allButOne.remove(/* index */ one);
    Collections.swap(order, one, one + 1);

    assertThat(whole.digest())
        .isNotEqualTo(digest(whole, allButOne))
        .isNotEqualTo(frame(others).digest())
        .isNotEqualTo(digest(whole, order));
  }

  private static long digest(Frame run, List<Integer> sequences) {
    EntryDigest digest = new EntryDigest();
    sequences.forEach(sequence -> digest.add(run.slice(sequence, sequence)));
    return digest.value();
  }

  private static Frame frame(List<byte[]> payloads) {
    List<Entry> entries = new ArrayList<>();
    payloads.forEach(payload -> entries.add(Entry.of(entries.size() + 1, payload)));
    return Frame.of(entries);
  }
}
