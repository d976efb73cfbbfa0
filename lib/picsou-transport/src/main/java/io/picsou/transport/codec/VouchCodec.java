package io.picsou.transport.codec;

import com.google.protobuf.UnsafeByteOperations;
import io.picsou.core.protocol.Message;
import io.picsou.transport.Wire;
import java.util.ArrayList;
import java.util.List;

/** Encodes and decodes a {@link Message.Vouch}. Stateless and thread-safe. */
final class VouchCodec {
  private static final int DIGEST_BYTES = 32;

  /** An upper bound of the size of one run on the wire. */
  static final int RUN_BYTES = DIGEST_BYTES + 28;

  private VouchCodec() {}

  static Wire.Vouch encode(Message.Vouch vouch) {
    Wire.Vouch.Builder out = Wire.Vouch.newBuilder();
    for (Message.Run run : vouch.runs()) {
      out.addRuns(
          Wire.Run.newBuilder()
              .setFirst(run.first())
              .setLast(run.last())
              .setDigest(UnsafeByteOperations.unsafeWrap(run.digest())));
    }
    return out.build();
  }

  /**
   * Decodes and validates a vouch.
   *
   * @throws IllegalArgumentException if it has no runs, its runs are out of order, or a digest has
   *     the wrong size
   */
  static Message.Vouch decode(Wire.Vouch vouch) {
    List<Message.Run> runs = new ArrayList<>(vouch.getRunsCount());
    long previousLast = 0;
    for (Wire.Run run : vouch.getRunsList()) {
      if (run.getFirst() <= previousLast
          || run.getLast() < run.getFirst()
          || run.getDigest().size() != DIGEST_BYTES) {
        throw new IllegalArgumentException(
            "a run of entries " + run.getFirst() + "-" + run.getLast() + " after " + previousLast);
      }
      previousLast = run.getLast();
      runs.add(new Message.Run(run.getFirst(), run.getLast(), run.getDigest().toByteArray()));
    }
    if (runs.isEmpty()) {
      throw new IllegalArgumentException("a vouch without runs");
    }
    return new Message.Vouch(runs);
  }
}
