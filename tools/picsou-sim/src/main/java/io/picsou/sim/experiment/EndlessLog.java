package io.picsou.sim.experiment;

import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.Frame;
import io.picsou.sim.node.PayloadSizes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;

/**
 * An infinite log that repeats the same encoded entries, and so needs little memory. The encoded
 * lengths are correct, but the encoded sequence numbers are not. The protocol never reads those.
 */
final class EndlessLog {
  /** How much is read at a time. */
  private static final int RUN_BYTES = 256 << 10;

  private static final double NANOS_PER_SECOND = 1e9;

  /** Mixed sizes repeat after this many entries. It is a prime, so that stripes do not repeat. */
  private static final int MIXED_PERIOD = 4_099;

  private final Experiment.Load load;
  private final int period;
  private final int runLength;
  private final int[] offsets;
  private final ByteBuffer bytes;

  EndlessLog(Experiment.Load load, boolean mixedSizes) {
    this.load = load;
    this.period = mixedSizes ? MIXED_PERIOD : 1;
    this.runLength = Math.max(1, RUN_BYTES / (EntryCodec.OVERHEAD_BYTES + load.bytes()));
    PayloadSizes skewed = PayloadSizes.skewedAround(load.bytes());
    Random random = new Random(period);
    int[] sizes = new int[period];
    Arrays.setAll(sizes, i -> mixedSizes ? skewed.next(random) : load.bytes());
    this.offsets = new int[period + runLength];
    for (int i = 0; i + 1 < offsets.length; i++) {
      offsets[i + 1] = Math.addExact(offsets[i], EntryCodec.OVERHEAD_BYTES + sizes[i % period]);
    }
    this.bytes = ByteBuffer.allocate(offsets[offsets.length - 1]);
    for (int i = 0; bytes.hasRemaining(); i++) {
      byte[] payload = new byte[sizes[i % period]];
      EntryCodec.encode(1, payload, 0, payload.length, bytes);
    }
  }

  /** Returns the encoded size of all entries up to this one. */
  long bytesUpTo(long sequence) {
    return sequence / period * offsets[period] + offsets[(int) (sequence % period)];
  }

  /** The last entry that is committed by then. */
  long committed(long nowNanos) {
    return paced()
        ? (long) (nowNanos / NANOS_PER_SECOND * load.entriesPerSecond())
        : Long.MAX_VALUE;
  }

  boolean paced() {
    return load.entriesPerSecond() > 0;
  }

  /** A run from one entry on, at most up to another. */
  Frame read(long from, long to) {
    int count = (int) Math.min(runLength, to - from + 1);
    int first = (int) ((from - 1) % period);
    ByteBuffer run = bytes.slice(offsets[first], offsets[first + count] - offsets[first]);
    return period == 1 ? Frame.uniform(from, count, run) : Frame.trusted(from, count, run);
  }
}
