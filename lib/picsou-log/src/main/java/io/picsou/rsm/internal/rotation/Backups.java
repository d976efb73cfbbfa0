package io.picsou.rsm.internal.rotation;

import io.picsou.rsm.internal.FileChecksum;
import io.picsou.rsm.internal.FileOffset;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Recognizes backups that are named like rotated files, as {@code cp app.log app.log.20270103}
 * makes them. A backup is a prefix of a file of another naming scheme, and is more than a header.
 * Within one scheme, a prefix proves nothing, because lines may repeat.
 */
final class Backups {
  /** Files are first compared by this many bytes, which bounds the memory for many files. */
  private static final int SAMPLE_BYTES = 1024;

  /** No header has more lines. */
  private static final int MAX_HEADER_LINES = 8;

  private record Sample(int index, ListedFile file, ByteBuffer head, long size, boolean isLong) {
    String scheme() {
      return file.isRotated() ? file.name().shape() : "";
    }

    boolean mayBeginWith(Sample other) {
      int length = other.head.limit();
      return other.size <= size
          && length <= head.limit()
          && head.slice(0, length).equals(other.head);
    }

    /** Of two equal files, the backup is the later one, or else the one with a date. */
    boolean mayBeBackupOf(Sample other) {
      if (size < other.size || !other.file.isRotated() || file.isNewerThan(other.file)) {
        return other.mayBeginWith(this);
      }
      return other.mayBeginWith(this)
          && !other.file.isNewerThan(file)
          && other.file.name().isCounter()
          && !file.name().isCounter();
    }
  }

  private final Listing listing;

  Backups(Listing listing) {
    this.listing = listing;
  }

  /** Returns the indexes of the backups. It reads nothing if all rotated files have one scheme. */
  BitSet findAmong(List<ListedFile> files) throws IOException {
    BitSet backups = new BitSet();
    if (files.stream().filter(Backups::isRegular).map(f -> f.name().shape()).distinct().count()
        < 2) {
      return backups;
    }
    List<Sample> samples = sampleAll(files);
    Map<String, List<Sample>> schemes =
        samples.stream().collect(Collectors.groupingBy(Sample::scheme));
    for (Sample sample : samples) {
      for (Map.Entry<String, List<Sample>> scheme : schemes.entrySet()) {
        if (sample.file().isRotated()
            && !scheme.getKey().equals(sample.scheme())
            && hasOriginal(sample, scheme.getValue())
            && (sample.isLong() || !mayBeHeader(sample, samples))) {
          backups.set(sample.index());
        }
      }
    }
    return backups;
  }

  private static boolean isRegular(ListedFile file) {
    return file.isRotated() && !file.name().isForeign() && !file.name().isTemporary();
  }

  private List<Sample> sampleAll(List<ListedFile> files) throws IOException {
    List<Sample> samples = new ArrayList<>();
    for (int index = 0; index < files.size(); index++) {
      if (isRegular(files.get(index)) || !files.get(index).isRotated()) {
        try {
          samples.add(sample(index, files.get(index)));
        } catch (AccessDeniedException e) {
          // The source fails at that file only if it needs its lines.
        }
      }
    }
    samples.removeIf(each -> each.head().limit() == 0);
    return samples;
  }

  private Sample sample(int index, ListedFile file) throws IOException {
    try (FileView content = listing.open(file)) {
      byte[] head = content.head();
      int lines = 0;
      for (byte each : head) {
        lines += each == '\n' ? 1 : 0;
      }
      return new Sample(
          index,
          file,
          ByteBuffer.wrap(Arrays.copyOf(head, Math.min(head.length, SAMPLE_BYTES))),
          content.statedSize(),
          lines > MAX_HEADER_LINES || head.length == FileChecksum.WINDOW_BYTES);
    }
  }

  private boolean hasOriginal(Sample sample, List<Sample> candidates) throws IOException {
    for (Sample other : candidates) {
      if (sample.mayBeBackupOf(other) && isPrefix(sample.file(), other.file())) {
        return true;
      }
    }
    return false;
  }

  /** A short backup is the beginning of only one other file, and not of the rest. */
  private static boolean mayBeHeader(Sample sample, List<Sample> all) {
    long alike = all.stream().filter(each -> each.mayBeginWith(sample)).count();
    return alike > 2 || alike == all.size();
  }

  /** Returns whether a file is more than a header, and is a prefix of another one. */
  boolean mayBeBackup(ListedFile file, ListedFile original) throws IOException {
    Sample sample = sample(0, file);
    return sample.isLong() && sample(0, original).mayBeginWith(sample) && isPrefix(file, original);
  }

  private boolean isPrefix(ListedFile file, ListedFile of) throws IOException {
    try (FileView prefix = listing.open(file);
        FileView whole = listing.open(of)) {
      Optional<FileOffset> end = prefix.end();
      return end.isPresent() && whole.has(end.get());
    }
  }
}
