package io.picsou.rsm.etcd.internal.failover;

import io.etcd.jetcd.api.KeyValue;
import io.picsou.rsm.etcd.internal.readiness.RevisionGap;
import io.picsou.rsm.etcd.internal.records.RewriteRecord;
import io.picsou.rsm.etcd.internal.records.RewriteRecord.State;
import io.picsou.rsm.etcd.internal.rewrite.OldKeyRewriter;
import io.picsou.rsm.etcd.internal.scan.KeyCount;
import java.time.Duration;

/**
 * Waits while the sink of a bumped standby writes its old keys again. The standby can be promoted
 * in any case, so a sink that stops only causes a warning.
 */
record RewriteWait(Site standby, Operator operator) {
  /** An idle sink notices a bump within 10 s. */
  private static final Duration STALL = Duration.ofSeconds(20);

  private static final Duration POLL = Duration.ofMillis(500);

  void run(RevisionGap gap) throws InterruptedException {
    if (!gap.isBumped() || gap.isCoveredBy(standby.readFloor())) {
      return;
    }
    operator.beginStep(
        "waiting for the sink to write the old keys of %s again".formatted(standby.name()));
    long total = KeyCount.of(standby.etcd(), standby.replicatedKeys(), 0);
    long writtenAt = 0;
    long movedNanos = System.nanoTime();
    while (!gap.isCoveredBy(standby.readFloor())) {
      KeyValue stored =
          standby.etcd().get("reading the progress of the sink", standby.sinkKeys().rewrite(), 0);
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
        movedNanos = System.nanoTime();
      } else if (System.nanoTime() - movedNanos > STALL.toNanos()) {
        operator.say(
            "warning: The sink has not written the old keys of %s again, so a promotion takes longer. Check its log, and that its plugins are up to date."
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
