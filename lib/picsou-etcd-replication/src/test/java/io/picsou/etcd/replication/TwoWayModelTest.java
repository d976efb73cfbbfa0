package io.picsou.etcd.replication;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.core.entry.Entry;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.replication.conflict.Echo;
import io.picsou.etcd.replication.read.EtcdOffset;
import io.picsou.etcd.replication.read.RevisionSequencer;
import io.picsou.rsm.etcd.EtcdRevision;
import io.picsou.rsm.etcd.EtcdRevision.Operation;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/** Models of two clusters replicate to each other, while clients write to both. */
@Tag("slow")
class TwoWayModelTest {
  private static final EtcdConfig CONFIG =
      ReaderRun.config("a:1", EtcdConfig.FORWARD_APPLIED, "false");
  private static final ByteString APPLIED_PREFIX = bytes(CONFIG.appliedPrefix());
  private static final KeyIntervals REPLICATED_KEYS =
      CONFIG.replicatedKeys().without(APPLIED_PREFIX);

  private Random random;
  private ModelSource a;
  private ModelSource b;
  private long written;

  /** One direction of the replication. */
  private static final class Way {
    private final String id;
    private final ModelSource from;
    private final ModelSource to;
    private final ByteString checkpoint;
    private final RevisionSequencer log;
    private final Set<Long> ours = new HashSet<>();
    private long last;
    private Map<ByteString, ByteString> batch =
        new TreeMap<>(ByteString.unsignedLexicographicalComparator());

    Way(String id, ModelSource from, ModelSource to) {
      this.id = id;
      this.from = from;
      this.to = to;
      this.checkpoint = APPLIED_PREFIX.concat(bytes(id));
      this.log = new RevisionSequencer(CONFIG, id, EtcdOffset.START);
    }

    boolean isDone() {
      return from.revision() == log.last().revision();
    }

    /**
     * A log that lacks history would resume with a snapshot, which two-way replication rules out.
     */
    void compactSource() {
      from.compact(log.last().revision());
    }

    /** Applies some entries in one transaction. */
    void applyBatch(int maxEntries) {
      for (int i = 0; i < maxEntries && !isDone(); i++) {
        accept(log.next(from.watch(log.last().revision() + 1).get(0)));
      }
      flush();
    }

    private void accept(Entry entry) {
      EtcdRevision revision = EtcdRevision.decode(entry.payload());
      String author = Echo.author(entry);
      revision = author == null ? revision : Echo.unwrap(revision);
      if (revision.operations().stream().anyMatch(each -> batch.containsKey(each.key()))) {
        flush();
      }
      for (Operation each : revision.operations()) {
        if (author == null || mustReapply(author, each)) {
          batch.put(each.key(), each.value());
        }
      }
    }

    /** Models the decision of the two-way conflict resolver. */
    private boolean mustReapply(String author, Operation change) {
      KeyValue found = to.get(change.key());
      if (found == null) {
        return false;
      }
      long revision = found.getModRevision();
      boolean repeats = Echo.losesConflictsTo(id, author) && ours.contains(revision);
      boolean unknown =
          (revision < last && revision <= to.compacted())
              || (repeats && !change.deletes() && isCompacted(change.key(), revision));
      if (unknown || (ours.contains(revision) && !repeats)) {
        if (!found.getValue().equals(change.value())) {
          to.write(Map.of(change.key(), found.getValue()));
        }
        return false;
      }
      return repeats && (change.deletes() || change.value().equals(before(change.key(), revision)));
    }

    /** Returns whether a compaction hides what a client wrote before the log did. */
    private boolean isCompacted(ByteString key, long revision) {
      long at = revision;
      while (at > to.compacted() && ours.contains(at)) {
        KeyValue before = to.get(key, at - 1);
        if (before == null) {
          return false;
        }
        at = before.getModRevision();
      }
      return at <= to.compacted();
    }

    private ByteString before(ByteString key, long revision) {
      KeyValue before = to.get(key, revision - 1);
      while (before != null && ours.contains(before.getModRevision())) {
        before = to.get(key, before.getModRevision() - 1);
      }
      return before == null ? null : before.getValue();
    }

    private void flush() {
      if (!batch.isEmpty()) {
        batch.put(checkpoint, bytes(Long.toString(log.lastSequence())));
        to.write(batch);
        last = to.revision();
        ours.add(last);
        batch.clear();
      }
    }
  }

  static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  /**
   * Keys that begin with the name of a cluster are written there alone. Nobody else may ever change
   * them.
   */
  @Property(tries = 500, seed = "33")
  void bothClustersConverge(@ForAll long seed, @ForAll boolean compacts) {
    random = new Random(seed);
    a = new ModelSource();
    b = new ModelSource();
    Way there = new Way("a", a, b);
    Way back = new Way("b", b, a);
    Map<ByteString, ByteString> own = new TreeMap<>(ByteString.unsignedLexicographicalComparator());
    for (int i = 0; i < 150; i++) {
      switch (random.nextInt(compacts ? 7 : 6)) {
        case 0, 1 -> write(a, "a", own);
        case 2, 3 -> write(b, "b", own);
        case 4 -> there.applyBatch(random.nextInt(20));
        case 5 -> back.applyBatch(random.nextInt(20));
        default -> (random.nextBoolean() ? there : back).compactSource();
      }
      own.forEach((key, value) -> assertThat(valueAtItsCluster(key)).isEqualTo(value));
    }
    for (int i = 0; !there.isDone() || !back.isDone(); i++) {
      assertThat(i).as("rounds until all is quiet").isLessThan(10);
      there.applyBatch(Integer.MAX_VALUE);
      back.applyBatch(Integer.MAX_VALUE);
    }
    assertThat(a.content(REPLICATED_KEYS)).isEqualTo(b.content(REPLICATED_KEYS));
    own.forEach((key, value) -> assertThat(valueAtItsCluster(key)).isEqualTo(value));
  }

  private ByteString valueAtItsCluster(ByteString key) {
    KeyValue found = (key.byteAt(0) == 'a' ? a : b).get(key);
    return found == null ? null : found.getValue();
  }

  private void write(ModelSource cluster, String name, Map<ByteString, ByteString> own) {
    Map<ByteString, ByteString> changes =
        new TreeMap<>(ByteString.unsignedLexicographicalComparator());
    for (int i = random.nextInt(3); i >= 0; i--) {
      boolean shared = random.nextInt(3) > 0;
      ByteString key = bytes((shared ? "shared" : name) + random.nextInt(3));
      ByteString value = random.nextInt(3) == 0 ? null : bytes(name + written++);
      changes.put(key, value);
      if (!shared) {
        own.put(key, value);
      }
    }
    cluster.write(changes);
  }
}
