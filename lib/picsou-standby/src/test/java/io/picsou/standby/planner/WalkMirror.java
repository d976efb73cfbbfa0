package io.picsou.standby.planner;

import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.replication.history.HistoryGate;
import io.picsou.etcd.replication.history.HistoryGate.Raft;
import io.picsou.etcd.replication.history.HistoryGate.Verdict;
import io.picsou.etcd.replication.history.KeyEvidence;
import io.picsou.standby.planner.WalkCluster.Position;
import io.picsou.standby.planner.WalkCluster.Revision;
import io.picsou.standby.planner.WalkCluster.Value;
import io.picsou.standby.planner.WalkCluster.Write;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The replication loop of a mirror, which obeys only its checkpoint and never asks the planner. */
record WalkMirror(WalkWorld world, WalkCluster source, WalkCluster target, String prefix) {
  enum Result {
    COPIED,
    FENCED,
    FOREIGN_WRITES,
    OTHER_SOURCE,
    RESTORED
  }

  /** Brings the target up to date. A copy of all keys is interrupted after {@code limit} keys. */
  Result copy(int limit) {
    Position position = target.checkpoints.get(prefix);
    if (position == null) {
      return Result.FENCED;
    }
    for (String key : WalkWorld.keys(prefix)) {
      Value value = WalkCluster.visible(target.now(), key);
      if (value != null && value.revision() > position.writtenAt()) {
        return Result.FOREIGN_WRITES;
      }
    }
    Revision joint = source.at(position.revision());
    if (joint == null || joint.digest() != position.digest()) {
      if (!position.address().equals(source.address)) {
        return Result.OTHER_SOURCE;
      }
      if (!passesGate(position, joint)) {
        return Result.RESTORED;
      }
    }
    write(joint == null || !position.pending().isEmpty() ? limit : Integer.MAX_VALUE);
    return Result.COPIED;
  }

  /** Asks the real gate, and saves what it cannot vouch for. Returns false for another history. */
  private boolean passesGate(Position position, Revision joint) {
    boolean rewritten =
        joint != null
            || !source.clusterId.equals(position.clusterId())
            || source.now().number() < position.revision();
    KeyEvidence evidence = new KeyEvidence(position.revision(), false, position.newestCreated());
    List<Write> lost = new ArrayList<>();
    for (String key : WalkWorld.keys(prefix)) {
      Page.Item there = WalkCluster.item(source.now(), key);
      Page.Item here = WalkCluster.item(target.now(), key);
      if (here == null
          && there != null
          && there.created() > position.revision()
          && target.lastWrite(key) != null) {
        // A source that has created a key after the checkpoint has replaced its deletion.
        world.rescued.add(target.lastWrite(key));
      }
      if ((there != null || here != null)
          && evidence.add(there, here, !position.pending().contains(key))
          && target.lastWrite(key) != null) {
        lost.add(target.lastWrite(key));
      }
    }
    Raft raft = source.raftLog == position.raftLog() ? Raft.CONSISTENT : Raft.RESTARTED;
    Verdict verdict =
        HistoryGate.judge(
                rewritten ? "rewritten" : null,
                source.reportsRaftIndex ? raft : Raft.UNKNOWN,
                evidence)
            .verdict();
    if (verdict == Verdict.PROBABLE || verdict == Verdict.UNKNOWN) {
      world.rescued.addAll(lost);
    }
    return verdict != Verdict.OTHER;
  }

  private void write(int limit) {
    List<String> keys = WalkWorld.keys(prefix);
    Map<String, Write> before = new HashMap<>();
    Map<String, Write> changes = new HashMap<>();
    for (String key : keys.stream().limit(limit).toList()) {
      if (!Objects.equals(target.lastWrite(key), source.lastWrite(key))) {
        before.put(key, target.lastWrite(key));
        changes.put(key, source.lastWrite(key));
      }
    }
    long revision = target.commit(world.nextId(), changes);
    changes.forEach((key, write) -> world.checkOverwritten(key, before.get(key), write));
    target.checkpoints.put(
        prefix, source.position(prefix, keys.stream().skip(limit).toList(), revision));
    world.subordinate(target, source, prefix);
  }
}
