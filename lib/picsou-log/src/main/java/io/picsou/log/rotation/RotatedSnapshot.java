package io.picsou.log.rotation;

import io.picsou.common.Time;
import io.picsou.common.Timer;
import io.picsou.log.FileOffset;
import io.picsou.log.digest.LogSnapshot;
import io.picsou.log.digest.LogSnapshot.Anchor;
import io.picsou.log.digest.LogSnapshot.Part;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Finds the files of a rotated log that surround a source's offset without a hole. */
public final class RotatedSnapshot {
  /**
   * How many of the newest files are held open, so that a rotation does not disturb their reader.
   * Rotators that keep more files do not rename them.
   */
  private static final int MAX_OPEN_FILES = 256;

  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration BACKOFF = Duration.ofMillis(200);

  private RotatedSnapshot() {}

  /** Returns a snapshot in which the offset is the anchor. It waits while the files change. */
  public static LogSnapshot take(
      RotationSettings settings, FileOffset offset, Map<String, ?> fields)
      throws IOException, InterruptedException {
    if (offset.position() == 0 || fields.containsKey(RotationFields.FILE)) {
      throw new IOException("its reader has not read a line yet");
    }
    LogDirectory directory = new LogDirectory(settings, System::nanoTime, () -> false);
    Timer deadline = Time.SYSTEM.timer(TIMEOUT);
    while (true) {
      try {
        Listing listing = directory.list();
        if (listing.last() < 0) {
          throw new IOException("it has no files");
        }
        return open(
            listing, new StartFinder(directory, offset, fields).findOffset(listing), offset);
      } catch (ContinuityException.Pending e) {
        if (deadline.isExpired()) {
          throw e;
        }
        deadline.sleep(BACKOFF);
      }
    }
  }

  private static LogSnapshot open(Listing listing, int anchored, FileOffset offset)
      throws IOException {
    List<Integer> indexes = unbroken(listing, anchored);
    List<FileView> held = new ArrayList<>();
    List<Part> parts = new ArrayList<>();
    LogSnapshot snapshot = new LogSnapshot(parts, /* isText= */ true, () -> close(held));
    try {
      for (int index : indexes) {
        LogSnapshot.Content content = () -> readOnce(listing.open(index));
        if (parts.size() >= indexes.size() - MAX_OPEN_FILES) {
          held.add(listing.open(index));
          content = held.get(held.size() - 1)::stream;
        }
        Member file = listing.get(index);
        long bytes = Math.max(file.file().size(), Integer.toUnsignedLong(file.content().size()));
        Anchor anchor = index == anchored ? new Anchor(offset.sequence(), offset.position()) : null;
        parts.add(new Part(file.toString(), content, bytes, Long.MAX_VALUE, anchor));
      }
      return snapshot;
    } catch (IOException | RuntimeException e) {
      snapshot.close();
      throw e;
    }
  }

  /**
   * Returns the longest run of readable files that follow each other, and include the given one.
   */
  private static List<Integer> unbroken(Listing listing, int included) throws IOException {
    List<Integer> run = new ArrayList<>();
    int index = 0;
    while (index <= listing.last()) {
      int next = -1;
      if (!listing.get(index).content().equals(Content.UNREADABLE)) {
        run.add(index);
        next = index < listing.last() ? successor(listing, index) : -1;
      }
      if (next < 0 && index >= included) {
        break;
      }
      if (next < 0) {
        run.clear();
      }
      index = Math.max(next, index + 1);
    }
    return run;
  }

  /** Returns -1 if lines may be missing or repeated after the file. */
  private static int successor(Listing listing, int index) throws IOException {
    try {
      return listing.successor(index);
    } catch (ContinuityException.Pending e) {
      throw e;
    } catch (ContinuityException e) {
      return -1;
    }
  }

  private static InputStream readOnce(FileView file) throws IOException {
    try {
      return new FilterInputStream(file.stream()) {
        @Override
        public void close() throws IOException {
          try (file) {
            super.close();
          }
        }
      };
    } catch (IOException e) {
      file.close();
      throw e;
    }
  }

  private static void close(List<FileView> files) throws IOException {
    for (FileView file : files) {
      file.close();
    }
  }
}
