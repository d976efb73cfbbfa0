package io.picsou.standby.failover;

import io.etcd.jetcd.api.KeyValue;
import io.picsou.common.Timer;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.client.scan.KeyCount;
import io.picsou.etcd.replication.apply.OldKeyRewriter;
import io.picsou.etcd.replication.readiness.RevisionGap;
import io.picsou.etcd.replication.records.RewriteRecord;
import io.picsou.etcd.replication.records.RewriteRecord.State;
import java.time.Duration;

/**
 * Waits while the mirror or sink of a bumped standby writes its old keys again. The standby can be
 * promoted in any case, so one that stops only causes a warning.
 */
record RewriteWait(Site standby, Operator operator) {
  /** An idle sink notices a bump within 10 s. */
  private static final Duration STALL = Duration.ofSeconds(20);

  private static final Duration POLL = Duration.ofMillis(500);

  /** Waits only if the writes are under way. */
  void runIfBegun(RevisionGap gap) throws InterruptedException {
    RewriteRecord record =
        gap.isBumped()
            ? Requests.ifAllowed(() -> RewriteRecord.parse(readRecord(), standby.replicatedKeys()))
            : null;
    if (record != null && record.state() != State.FINISHED) {
      run(gap);
    }
  }

  private KeyValue readRecord() throws InterruptedException {
    return standby.etcd().get("reading the progress of old keys", standby.keys().rewrite(), 0);
  }

  void run(RevisionGap gap) throws InterruptedException {
    if (!gap.isBumped() || gap.isCoveredBy(standby.readFloor())) {
      return;
    }
    operator.beginStep(
        "waiting for replication to write the old keys of %s again".formatted(standby.name()));
    long total = KeyCount.of(standby.etcd(), standby.replicatedKeys(), 0);
    long writtenAt = 0;
    Timer stall = Timer.start(STALL);
    while (!gap.isCoveredBy(standby.readFloor())) {
      KeyValue stored = readRecord();
      RewriteRecord record = RewriteRecord.parse(stored, standby.replicatedKeys());
      State state = record != null && gap.isCoveredBy(record.floor()) ? record.state() : null;
      if (state == State.FINISHED) {
        break;
      } else if (state == State.WAITING) {
        operator.say("warning: " + OldKeyRewriter.NO_ROOM);
        return;
      } else if (state == State.WRITING) {
        operator.onProgress("writing old keys again", record.done(), total);
      }
      if (stored.getModRevision() != writtenAt) {
        writtenAt = stored.getModRevision();
        stall.reset();
      } else if (stall.isExpired()) {
        operator.say(
            "warning: Replication has not written the old keys of %s again, so a promotion takes longer. Check that the mirror or sink runs and is up to date, and read its log."
                .formatted(standby.name()));
        return;
      }
      Thread.sleep(POLL.toMillis());
    }
    operator.say(
        "The old keys of %s are written again, so a promotion need not do that."
            .formatted(standby.name()));
  }
}
