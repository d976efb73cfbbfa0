package io.picsou.rsm.file;

import static java.nio.file.StandardOpenOption.READ;

import io.picsou.core.vouch.LogFingerprint;
import io.picsou.core.vouch.RunningChecksum;
import io.picsou.log.FileChecksum;
import io.picsou.log.FileOffset;
import io.picsou.log.LockFile;
import io.picsou.rsm.RsmException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of a log that is a directory.
 *
 * <p>A segment is named after its base, which is the last entry of the previous segment plus 1. The
 * writer creates it only when the previous one is complete and durable, and a trim deletes only the
 * oldest one. So the names alone prove that no entry is missing, and writers, readers and trims
 * need no lock against each other.
 */
final class Segments {
  static final String LOCK = "writer.lock";

  private static final Logger LOG = LoggerFactory.getLogger(Segments.class);
  private static final Pattern NAME = Pattern.compile("0[0-8]\\d{18}\\.log");

  private Segments() {}

  static Path file(Path log, long base) {
    return log.resolve(String.format(Locale.ROOT, "%020d.log", base));
  }

  /** Returns the base in a file name, unless that is not the name of a segment. */
  static Optional<Long> baseOf(String name) {
    return Optional.of(name)
        .filter(NAME.asMatchPredicate())
        .map(each -> Long.parseLong(each.replace(".log", "")));
  }

  /** Returns the base of a segment, or 1 for any other file. */
  static long base(Path file) {
    return baseOf(String.valueOf(file.getFileName())).orElse(1L);
  }

  /** Returns the directory of a segment. Any other file is a log by itself. */
  static Path logOf(Path file) {
    boolean isSegment = baseOf(String.valueOf(file.getFileName())).isPresent();
    return file.getParent() != null && isSegment ? file.getParent() : file;
  }

  /** Returns the file that identifies the deleted segment before a base. */
  static Path trimmedFile(Path log, long base) {
    return log.resolve(file(log, base).getFileName() + ".previous");
  }

  /**
   * Returns the bases of all segments.
   *
   * @throws RsmException if the directory holds something other than a log
   */
  static NavigableSet<Long> bases(Path log) throws IOException {
    NavigableSet<Long> bases = new TreeSet<>();
    boolean hasLock = false;
    boolean hasOthers = false;
    try (DirectoryStream<Path> files = Files.newDirectoryStream(log)) {
      for (Path file : files) {
        String name = file.getFileName().toString();
        baseOf(name).ifPresent(bases::add);
        hasLock |= name.equals(LOCK);
        hasOthers |= !name.startsWith(".") && !name.equals("lost+found");
      }
    }
    if (bases.isEmpty() && hasOthers && !hasLock) {
      throw RsmException.fatal(
          log + " is a directory with other files and no log segments; check file.path");
    }
    return bases;
  }

  /** Creates the directory if necessary, and checks that it holds nothing but a log. */
  static void prepare(Path log, Disk disk) throws IOException {
    refuseSingleFile(log);
    if (!Files.exists(log)) {
      Files.createDirectory(log);
    }
    if (bases(log).isEmpty()) {
      disk.forceDirectory(log.toRealPath().getParent());
    }
  }

  private static void refuseSingleFile(Path log) {
    if (Files.isRegularFile(log)) {
      throw RsmException.fatal(
          ("%s is a single file, not a directory of segments. To convert a log file, stop its writer"
                  + " and its readers, and move it to %s. Give its checkpoint file that name plus .checkpoint")
              .formatted(log, file(log, 1)));
    }
  }

  /** Returns the offset at the end of the segment before a base, unless no trace of it is left. */
  static Optional<FileOffset> endBefore(Path log, NavigableSet<Long> bases, long base)
      throws IOException {
    Long previous = bases.lower(base);
    if (previous == null) {
      return StoredOffset.load(trimmedFile(log, base));
    }
    try (FileChannel file = FileChannel.open(file(log, previous), READ)) {
      return Optional.of(FileChecksum.read(file, FileFormat.RECORDS, file.size()).offset(base - 1));
    }
  }

  /** Returns the total size of some segments. A deleted one counts as empty. */
  static long bytes(Path log, Set<Long> bases) {
    return bases.stream().mapToLong(base -> file(log, base).toFile().length()).sum();
  }

  /**
   * Implements {@link LogFiles#trim}. The checksums that identify a segment are saved before it is
   * deleted, or afterwards if the disk is full.
   */
  static long trim(Path log, long before, long keepBytes, Disk disk) throws IOException {
    refuseSingleFile(log);
    if (bases(log).isEmpty()) {
      return 1;
    }
    try (LockFile lock = LogLocks.acquireForTrim(log)) {
      NavigableSet<Long> bases = bases(log);
      long left = bytes(log, bases);
      long first = bases.first();
      Map<Path, String> unsaved = new HashMap<>();
      Optional<RunningChecksum> deleted = Optional.empty();
      for (long next : bases.tailSet(first, false)) {
        Path oldest = file(log, first);
        left -= Files.size(oldest);
        if (next > before || left < keepBytes) {
          break;
        }
        if (first == 1) {
          FirstEntry.read(oldest).ifPresent(text -> unsaved.put(FirstEntry.file(log), text));
          LogFingerprint fingerprint = FingerprintReader.scan(oldest, FileFormat.RECORDS, next - 1);
          // The writer of text segments has saved their fingerprint itself.
          if (fingerprint.length() > 0) {
            unsaved.put(FingerprintReader.savedFile(log), fingerprint + "\n");
          }
        }
        deleted =
            deleted.isEmpty()
                ? ChecksumReader.upTo(log, FileFormat.RECORDS, next - 1)
                : ChecksumReader.extend(deleted.get(), log, FileFormat.RECORDS, next - 1);
        deleted.ifPresent(sum -> unsaved.put(ChecksumReader.savedFile(log), sum + "\n"));
        unsaved.remove(trimmedFile(log, first));
        unsaved.put(
            trimmedFile(log, next), StoredOffset.text(endBefore(log, bases, next).orElseThrow()));
        save(unsaved, disk);
        // This also makes the next segment's name and the previous deletion durable.
        disk.forceDirectory(log);
        disk.delete(LogCheckpoint.file(oldest));
        disk.delete(oldest);
        disk.delete(trimmedFile(log, first));
        first = next;
      }
      disk.forceDirectory(log);
      if (!unsaved.isEmpty()) {
        save(unsaved, disk);
        disk.forceDirectory(log);
        unsaved
            .keySet()
            .forEach(file ->
                LOG.warn(
                    "{} cannot be written, so the deleted entries no longer identify the log",
                    file));
      }
      return first;
    }
  }

  /** Writes small files, and leaves those in the map that cannot be written. */
  private static void save(Map<Path, String> unsaved, Disk disk) {
    for (Path file : List.copyOf(unsaved.keySet())) {
      try {
        disk.replace(file, unsaved.get(file));
        unsaved.remove(file);
      } catch (IOException e) {
        LOG.debug("{} cannot be written", file, e);
      }
    }
  }

  static RsmException trimmed(Path log, long needed, long first) {
    return RsmException.fatal(
        ("%s: entry %s is needed next, but it was deleted: the log now starts at entry %s. Restore"
                + " the deleted segments from a backup or from another replica")
            .formatted(log, needed, first));
  }

  /** Describes a segment whose entries do not lead up to the next segment. */
  static CorruptLogException broken(Path segment, long needed, long position, long nextBase) {
    return new CorruptLogException(
        segment,
        needed,
        position,
        "it is incomplete or its segment was deleted, and the next segment starts at entry "
            + nextBase);
  }
}
