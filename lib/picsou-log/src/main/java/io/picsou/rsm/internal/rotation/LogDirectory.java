package io.picsou.rsm.internal.rotation;

import io.picsou.rsm.internal.rotation.Lookup.Cause;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Scans for a log's current file and its rotated files. It paces their listings. */
public final class LogDirectory {
  /** How long Logback may take to begin compressing a file. */
  private static final Duration SETTLING_TIME = Duration.ofSeconds(10);

  /** The time between two listings while a file is expected. It grows with the number of files. */
  private static final Duration INTERVAL = Duration.ofMillis(200);

  private static final Duration INTERVAL_PER_FILE = Duration.ofMillis(1).dividedBy(4);

  /** The same while nothing suggests a new file. */
  private static final Duration QUIET_INTERVAL = Duration.ofSeconds(2);

  private static final Duration QUIET_INTERVAL_PER_FILE = Duration.ofMillis(20);

  final Path current;

  /** Whether that name is the one of a day, so that later files follow it. */
  final boolean hasDatedPath;

  final LongSupplier nanoTime;
  final FileView.Shared shared;
  private final Path pattern;
  private final RotatedName.Parser names;
  private final Wait settling;
  private long listedNanos;
  private int listedFiles;

  /** The directory's time before the last listing. */
  private FileTime listedTime = FileTime.fromMillis(0);

  /**
   * Creates a directory whose first listing is due.
   *
   * @param pattern a path whose last part is a glob for the names of the rotated files
   * @param isCancelled ends long reads with a {@code ClosedChannelException}
   */
  public LogDirectory(
      Path current, Path pattern, LongSupplier nanoTime, BooleanSupplier isCancelled) {
    this.current = current;
    this.pattern = pattern.toAbsolutePath();
    this.nanoTime = nanoTime;
    this.shared = new FileView.Shared(new LinkedHashMap<>(), isCancelled);
    this.names =
        new RotatedName.Parser(current.getFileName().toString(), pattern.getFileName().toString());
    this.hasDatedPath = !names.parse(current.getFileName().toString()).digits().isEmpty();
    this.settling = new Wait(SETTLING_TIME, nanoTime);
    expireListing();
  }

  /** Returns whether it is time for a listing, if a file is expected. */
  public boolean isListingDue() {
    return hasPassed(INTERVAL, INTERVAL_PER_FILE);
  }

  /** Returns whether it is time for a listing, although nothing suggests a new file. */
  boolean isQuietListingDue() {
    return hasPassed(QUIET_INTERVAL, QUIET_INTERVAL_PER_FILE);
  }

  private boolean hasPassed(Duration interval, Duration perFile) {
    return nanoTime.getAsLong() - listedNanos
        >= interval.toNanos() + listedFiles * perFile.toNanos();
  }

  void expireListing() {
    listedFiles = 0;
    listedNanos = nanoTime.getAsLong() - QUIET_INTERVAL.toNanos();
  }

  /** A new file changes the directory's time, unless it comes within the same tick of the clock. */
  boolean hasChanged() throws IOException {
    return !modified().equals(listedTime);
  }

  private FileTime modified() throws IOException {
    Path directory = pattern.getParent();
    return Files.isDirectory(directory) ? Files.getLastModifiedTime(directory) : listedTime;
  }

  /** Takes a decision from one listing, or none if the files are renamed before it is complete. */
  <T> Lookup<T> decide(Lookup.Step<Listing, T> decision) throws IOException {
    listedNanos = nanoTime.getAsLong();
    listedTime = modified();
    try {
      Listing listing = new Listing(this);
      listedFiles = listing.files().size();
      Set<Path> unsettled = listing.findUnsettled();
      boolean hasSettled = settling.hasEnded(unsettled) || unsettled.isEmpty();
      return hasSettled ? decision.apply(listing) : Lookup.missing(Cause.PENDING);
    } catch (Listing.OutdatedException e) {
      return Lookup.missing(Cause.PENDING);
    }
  }

  /** Returns the size of the current file, or 0 if there is none. Any thread may call it. */
  public long currentBytes() throws IOException {
    return currentFile().map(ListedFile::size).orElse(0L);
  }

  Optional<ListedFile> currentFile() throws IOException {
    return ListedFile.at(current, RotatedName.NONE);
  }

  /**
   * One pass over the directory, in the order of the paths.
   *
   * @param files what the current name and each rotated name lead to
   * @param unnumbered the other files that match the pattern
   */
  record Scan(Map<Path, Optional<ListedFile>> files, List<ListedFile> unnumbered) {
    Map<Path, Optional<Object>> keys() {
      Map<Path, Optional<Object>> keys = new HashMap<>();
      files.forEach((path, file) -> keys.put(path, file.map(ListedFile::key)));
      return keys;
    }
  }

  Scan scan() throws IOException {
    Scan scan = new Scan(new LinkedHashMap<>(), new ArrayList<>());
    for (Path path : entries(pattern.getParent(), pattern.getFileName().toString())) {
      RotatedName name = names.parse(path.getFileName().toString());
      if (name.digits().isEmpty()) {
        ListedFile.at(path, name).ifPresent(scan.unnumbered::add);
      } else {
        scan.files.put(path, ListedFile.at(path, name));
      }
    }
    scan.files.putIfAbsent(current.toAbsolutePath(), currentFile());
    return scan;
  }

  private static List<Path> entries(Path directory, String glob) throws IOException {
    List<Path> paths = new ArrayList<>();
    if (Files.isDirectory(directory)) {
      try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, glob)) {
        found.forEach(paths::add);
      } catch (DirectoryIteratorException e) {
        throw e.getCause();
      }
    }
    return paths.stream().sorted().toList();
  }

  /** Returns a sentence about the pattern if that may be why an inode is not listed, or none. */
  String describeMismatch(List<ListedFile> listed, long inode) throws IOException {
    if (listed.stream().noneMatch(each -> each.inode() == inode)) {
      for (Path path : entries(current.toAbsolutePath().getParent(), "*")) {
        RotatedName name = names.parse(path.getFileName().toString());
        Optional<ListedFile> file =
            Files.isReadable(path) ? ListedFile.at(path, name) : Optional.empty();
        if (file.isPresent() && file.get().inode() == inode) {
          return file.get().isRotated()
              ? " It may be %s now, which file.rotated.pattern=%s does not match."
                  .formatted(path, pattern)
              : " It may be %s now, but the name of a rotated file needs a counter or a date."
                  .formatted(path);
        }
      }
    }
    return listed.stream().anyMatch(ListedFile::isRotated)
        ? ""
        : " No file matches file.rotated.pattern=%s.".formatted(pattern);
  }

  <T> Lookup<T> noFiles() {
    return new Lookup.Missing<>(
        Cause.NO_FILES,
        "log %s does not exist, and no file matches file.rotated.pattern=%s"
            .formatted(current, pattern));
  }
}
