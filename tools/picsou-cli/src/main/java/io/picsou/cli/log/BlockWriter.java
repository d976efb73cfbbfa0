package io.picsou.cli.log;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.proof.CommitProver;
import io.picsou.rsm.file.FileLogAppender;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;

/** Numbers payloads, and appends them to a log in blocks, which it may sign. Not thread-safe. */
final class BlockWriter {
  private static final int BLOCK_BYTES = 256 << 10;
  private static final int MAX_BLOCK_ENTRIES = 1 << 12;

  private final FileLogAppender log;
  private final byte[] key;
  private final CommitProver prover;
  private final List<Entry> block = new ArrayList<>();
  private long blockBytes;
  private long durable;

  /** Creates a writer. The key and the prover may be null. */
  BlockWriter(FileLogAppender log, byte[] key, CommitProver prover) {
    this.log = log;
    this.key = key;
    this.prover = prover;
  }

  void add(byte[] payload) {
    block.add(new Entry(log.last() + block.size() + 1, key, payload, List.of()));
    blockBytes += payload.length + 1;
    if (blockBytes >= BLOCK_BYTES || block.size() == MAX_BLOCK_ENTRIES) {
      endBlock();
    }
  }

  /**
   * Writes what has arrived, and makes it durable if the next read of the input may block. An
   * incomplete signed block is held back, because proofs depend on where blocks end, and timing
   * must not make the logs of two replicas differ.
   */
  void beforeRead(InputStream input) {
    if (prover == null) {
      endBlock();
    }
    if (isPaused(input) && log.last() > durable) {
      sync();
    } else {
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
    sync();
  }

  private void sync() {
    log.force();
    log.requireUntouched();
    durable = log.last();
  }

  private void endBlock() {
    if (!block.isEmpty()) {
      log.append(Frame.of(prover == null ? block : prover.prove(block)));
      block.clear();
      blockBytes = 0;
    }
  }
}
