package io.picsou.cli.log;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.proof.CommitProver;
import io.picsou.rsm.file.FileLogAppender;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** Numbers payloads, and appends them to a log in blocks, which it may sign. Not thread-safe. */
final class BlockWriter {
  private static final int BLOCK_BYTES = 256 << 10;
  private static final int MAX_BLOCK_ENTRIES = 1 << 12;

  /**
   * How long a signed block waits for more input. Proofs depend on where blocks end, so short
   * pauses must not make the logs of two replicas differ.
   */
  private static final Duration SIGNED_LINGER = Duration.ofSeconds(1);

  private final FileLogAppender log;
  private final byte[] key;
  private final CommitProver prover;
  private final List<Entry> block = new ArrayList<>();
  private long blockBytes;
  private long lingerMillisLeft;

  /** Creates a writer. The key and the prover may be null. */
  BlockWriter(FileLogAppender log, byte[] key, CommitProver prover) {
    this.log = log;
    this.key = key;
    this.prover = prover;
  }

  void add(byte[] payload) {
    if (block.isEmpty() && prover != null) {
      lingerMillisLeft = SIGNED_LINGER.toMillis();
    }
    block.add(new Entry(log.last() + block.size() + 1, key, payload, List.of()));
    blockBytes += payload.length + 1;
    if (blockBytes >= BLOCK_BYTES || block.size() == MAX_BLOCK_ENTRIES) {
      endBlock();
    }
  }

  /** Writes what has arrived, and makes it durable if the next read of the input may block. */
  void beforeRead(InputStream input) {
    for (; lingerMillisLeft > 0 && isPaused(input); lingerMillisLeft--) {
      LockSupport.parkNanos(1_000_000);
    }
    if (isPaused(input)) {
      force();
    } else if (prover == null) {
      endBlock();
      log.flush();
    }
  }

  private static boolean isPaused(InputStream input) {
    try {
      return input.available() == 0;
    } catch (IOException e) {
      return true; // The read reports it.
    }
  }

  /** Makes all payloads durable. */
  void force() {
    endBlock();
    log.force();
  }

  private void endBlock() {
    if (!block.isEmpty()) {
      log.append(Frame.of(prover == null ? block : prover.prove(block)));
      block.clear();
      blockBytes = 0;
    }
  }
}
