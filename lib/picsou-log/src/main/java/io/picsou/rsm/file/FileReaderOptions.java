package io.picsou.rsm.file;

import io.picsou.rsm.file.FileLogReader.IfMissing;
import java.util.function.LongSupplier;

/** How a {@link LogFollower} reads its file. */
record FileReaderOptions(Mode mode, IfMissing ifMissing, Disk disk, LongSupplier nanoTime) {
  enum Mode {
    /** Returns entries as soon as they are written. */
    PLAIN,

    /** Returns only durable entries. */
    DURABLE,

    /**
     * Returns only durable entries whose bytes are final, and computes the log's fingerprint. It
     * waits briefly while its file is written again. Without an offset, it starts at the first
     * entry that has not been trimmed. It refuses an offset with a wrong byte position, for which
     * the other modes scan the file.
     */
    CONNECTOR
  }

  static FileReaderOptions plain(IfMissing ifMissing) {
    return new FileReaderOptions(Mode.PLAIN, ifMissing, Disk.LOCAL, System::nanoTime);
  }

  static FileReaderOptions durable() {
    return new FileReaderOptions(Mode.DURABLE, IfMissing.WAIT, Disk.LOCAL, System::nanoTime);
  }

  static FileReaderOptions forConnector(Disk disk, LongSupplier nanoTime) {
    return new FileReaderOptions(Mode.CONNECTOR, IfMissing.WAIT, disk, nanoTime);
  }

  boolean isForConnector() {
    return mode == Mode.CONNECTOR;
  }
}
