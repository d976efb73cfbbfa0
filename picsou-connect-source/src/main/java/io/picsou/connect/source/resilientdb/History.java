package io.picsou.connect.source.resilientdb;

import io.picsou.rsm.LogPosition;
import io.picsou.rsm.RsmException;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The batches that have been read so far, as far as needed to recognize their cluster. A cluster
 * has no ID, and its batches are not chained. New batches are therefore accepted only in a run that
 * starts with a known one, the anchor. Immutable.
 *
 * <p>An offset stores the history in three optional Base64 fields. {@code hash} belongs to the last
 * batch. {@code first_batch} and {@code last_batch} have the number and the hash of the origin and
 * the anchor. Without these fields, any cluster is accepted.
 *
 * @param last the sequence number of the last batch
 * @param anchor the last batch that is not a no-op, or else the last no-op; null if no hash is
 *     known
 * @param origin the oldest known batch that is not a no-op, or null. It identifies the cluster of a
 *     replica that has not reached the anchor.
 */
record History(long last, BatchId anchor, BatchId origin) {
  static final String HASH = "hash";
  static final String FIRST_BATCH = "first_batch";
  static final String LAST_BATCH = "last_batch";

  /** Restores the history from an offset, in which every field but the sequence is optional. */
  static History at(LogPosition position) {
    long last = position.sequence();
    String hash = position.marks().get(HASH);
    BatchId anchor =
        hash == null || last == 0 ? null : BatchId.of(last, Base64.getDecoder().decode(hash));
    BatchId beforeNoOps = storedId(position, LAST_BATCH);
    if (anchor != null && anchor.isNoOp() && beforeNoOps != null) {
      anchor = beforeNoOps;
    }
    return new History(last, anchor, storedId(position, FIRST_BATCH));
  }

  /** Ignores a batch after the position, which remains if an operator moves the offset back. */
  private static BatchId storedId(LogPosition position, String key) {
    String text = position.marks().get(key);
    try {
      BatchId id = text == null ? null : BatchId.decode(text);
      return id != null && id.sequence() > 0 && id.sequence() <= position.sequence() ? id : null;
    } catch (IllegalArgumentException e) {
      throw RsmException.fatal(
          "The source offset has a wrong \"%s\": %s. Remove that field from the offset."
              .formatted(key, e.getMessage()));
    }
  }

  /** Returns the offset metadata, once a batch has been appended. */
  Map<String, String> marks() {
    Map<String, String> marks = new HashMap<>();
    byte[] hash = anchor.hash().toByteArray();
    if (anchor.sequence() < last) {
      hash = BatchId.noOpHash(last);
      marks.put(LAST_BATCH, anchor.encode());
    }
    marks.put(HASH, Base64.getEncoder().encodeToString(hash));
    if (origin != null) {
      marks.put(FIRST_BATCH, origin.encode());
    }
    return marks;
  }

  long next() {
    return last + 1;
  }

  /** Returns the sequence number at which a run of batches must start. */
  long start() {
    return anchor == null ? next() : anchor.sequence();
  }

  /** Returns whether the anchor can tell this history from any other. */
  boolean hasUniqueAnchor() {
    return anchor != null && !anchor.isNoOp();
  }

  /** Returns the first batch of a run from {@link #start} that was read differently, or null. */
  CommittedBatch firstConflict(List<CommittedBatch> run) {
    for (CommittedBatch batch : known(run)) {
      boolean same = batch.sequence() == start() ? batch.id().equals(anchor) : batch.id().isNoOp();
      if (!same) {
        return batch;
      }
    }
    return null;
  }

  /** Returns the batches of a run from {@link #start} that have not been read yet. */
  List<CommittedBatch> unread(List<CommittedBatch> run) {
    return run.subList(known(run).size(), run.size());
  }

  private List<CommittedBatch> known(List<CommittedBatch> run) {
    return run.subList(0, (int) Math.min(run.size(), next() - start()));
  }

  History append(BatchId id) {
    if (id.isNoOp()) {
      return new History(id.sequence(), hasUniqueAnchor() ? anchor : id, origin);
    }
    return new History(id.sequence(), id, origin == null ? id : origin);
  }

  History withOrigin(BatchId id) {
    return new History(last, anchor, id);
  }
}
