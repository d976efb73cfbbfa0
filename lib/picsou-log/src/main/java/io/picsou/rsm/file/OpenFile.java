package io.picsou.rsm.file;

import io.picsou.core.entry.Frame;
import io.picsou.log.FileOffset;
import java.io.Closeable;
import java.io.IOException;

/** One file of a log that is being read. Any thread may close it. */
interface OpenFile extends Closeable {
  /** Returns the next entries without waiting, or null if the file has no more yet. */
  Frame next(int maxBytes) throws IOException;

  /** Returns the offset after an entry of the last frame. Calls must be in ascending order. */
  FileOffset offsetAfter(long sequence);

  /** Returns the byte position after the last returned entry. */
  long position();

  /** Returns the torn tail that the last read found, or null. */
  TornTail tail();

  /** Returns the bytes of that tail. */
  byte[] rest() throws IOException;

  /** Returns whether the last read stopped at zeros that may still change. */
  boolean awaitsPages();
}
