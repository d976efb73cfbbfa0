package io.picsou.connect.source.resilientdb;

import io.picsou.rsm.RsmException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the committed batches in the write-ahead log, in which a replica stores the consensus
 * messages that it receives. If the files are replaced, it forgets all messages and reads them
 * again, so that a run of batches never spans two sets of files.
 *
 * <p>Byzantine replicas cannot forge a quorum of commits, but they can stop the reader. It holds at
 * most {@link #MAX_WAITING} bytes of messages about batches that it cannot deliver yet, and treats
 * more as a gap.
 */
final class ReplicaLog implements BatchSource {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaLog.class);

  /** How many bytes of messages one call reads ahead once it has a batch to return. */
  private static final int RUN_BYTES = 4 << 20;

  /** The maximum memory for later messages while a batch is missing. Reading pauses there. */
  private static final long MAX_WAITING = 256L << 20;

  private final Path directory;
  private final Membership members;
  private final boolean skipDamage;

  /** Both are null while no file is open. */
  private MessageReader messages;

  private CommitTally tally;
  private volatile boolean closed;

  /**
   * @param skipDamage whether a damaged file causes only a gap, instead of an error
   */
  ReplicaLog(Path directory, Membership members, boolean skipDamage) {
    this.directory = directory;
    this.members = members;
    this.skipDamage = skipDamage;
  }

  @Override
  public synchronized List<CommittedBatch> from(long start, long next) throws IOException {
    try {
      return read(start, next);
    } catch (IOException e) {
      // The open file may never be readable again, for example on a network file system.
      release();
      throw e;
    }
  }

  private List<CommittedBatch> read(long start, long next) throws IOException {
    if (messages != null && messages.isReplaced()) {
      release();
    }
    if (closed || (messages == null && !open(start))) {
      return List.of();
    }
    tally.drop(start);
    try {
      long before = tally.bytes();
      boolean more = true;
      while (more && (!tally.has(next) || tally.bytes() - before < RUN_BYTES)) {
        more = countBlock(messages, tally);
      }
      throwIfConflict();
    } catch (RsmException e) {
      // The batches before the fault are returned first. The next call meets the fault again.
      if (tally.from(start).size() <= next - start) {
        throw e;
      }
    }
    return tally.from(start);
  }

  private boolean open(long start) throws IOException {
    MessageReader opened = new MessageReader(directory, this::damaged);
    BatchId origin = oldestFrom(1);
    if (!opened.seek(start)) {
      return false;
    }
    messages = opened;
    tally = new CommitTally(members, origin);
    return true;
  }

  /** Counts the messages of one block. Returns false if it cannot read one now. */
  private boolean countBlock(MessageReader reader, CommitTally into) throws IOException {
    if (closed || into.conflict() > 0 || into.bytes() > MAX_WAITING) {
      return false;
    }
    List<MessageReader.Signed> block = reader.next();
    if (block == null) {
      return false;
    }
    block.forEach(each -> into.add(each.message(), each.signer()));
    return true;
  }

  private void throwIfConflict() {
    if (tally.conflict() > 0) {
      throw RsmException.fatal(
          ("%s has two different batches with the number %s: the cluster was recreated, or it has"
                  + " lost batches in a restart. Start a new log with another rsm.id, from log"
                  + " files that hold only the new history.")
              .formatted(this, tally.conflict()));
    }
  }

  private void damaged(String description) {
    if (!skipDamage) {
      throw RsmException.fatal(description + ". " + PeerLogs.remedy(members));
    }
    LOG.warn("{}. The rest of that file is skipped", description);
  }

  @Override
  public BatchId oldestFrom(long sequence) throws IOException {
    CommitTally sample = new CommitTally(members, null);
    sample.drop(sequence);
    try (MessageReader reader = new MessageReader(directory, description -> {})) {
      boolean more = reader.seek(sequence);
      // Batches commit out of order, so the first one found need not be the oldest.
      while (more && (sample.bytes() < RUN_BYTES || sample.after(sequence - 1) == 0)) {
        more = countBlock(reader, sample) && !startsWithBatch(sample, sequence);
      }
    }
    return sample.oldest();
  }

  private static boolean startsWithBatch(CommitTally sample, long sequence) {
    return sample.from(sequence).stream().anyMatch(batch -> !batch.id().isNoOp());
  }

  @Override
  public synchronized long laterThan(long missing) {
    if (tally == null) {
      return 0;
    }
    long later = tally.after(missing);
    return later == 0 && tally.bytes() > MAX_WAITING ? missing + 1 : later;
  }

  /** Frees the file and the messages. The next call of {@link #from} reads them again. */
  synchronized void release() {
    if (messages != null) {
      messages.close();
    }
    messages = null;
    tally = null;
  }

  @Override
  public void close() {
    // Set before taking the lock, so that a long read ends.
    closed = true;
    release();
  }

  @Override
  public String toString() {
    return "ResilientDB log in " + directory;
  }
}
