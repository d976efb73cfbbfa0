package io.picsou.rsm.file;

import io.picsou.rsm.internal.FileOffset;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/**
 * The files of a text log that is rotated by renaming, in the order in which they were written.
 *
 * <p>The names give the order. A single number of up to four digits counts rotations, so a higher
 * one is older. Other numbers are dates or times, so a higher one is newer. Immutable.
 */
final class RotatedFiles {
  private static final Pattern COMPRESSED = Pattern.compile("\\.(gz|bz2|xz|zst|lz4|zip|Z)$");
  private static final Pattern NUMBER = Pattern.compile("[0-9]+");
  private static final int MAX_INDEX_DIGITS = 4;
  private static final int NO_INDEX = Integer.MAX_VALUE;

  /** Offsets store inodes, and JSON tools round numbers with more bits. */
  private static final long INODE_MASK = (1L << 52) - 1;

  /**
   * One file of the log.
   *
   * @param index its number if that counts rotations, 0 for the current file, or else {@link
   *     #NO_INDEX}
   * @param date the other numbers in its name
   */
  record Member(
      Path path, long inode, long size, FileTime modified, int index, List<BigInteger> date) {
    boolean isCompressed() {
      return COMPRESSED.matcher(path.toString()).find();
    }

    boolean isEmpty() throws IOException {
      return size == 0 || (isGzip() && gzipSize() == 0);
    }

    /** Returns whether the file has the bytes before an offset. A gzip file must also end there. */
    boolean matches(FileOffset offset) throws IOException {
      if (isCompressed()) {
        return isGzip()
            && gzipSize() == (int) offset.position()
            && offset.equals(gzipEnd(offset.sequence()));
      }
      try (FileChannel file = FileChannel.open(path)) {
        return Fingerprint.matches(file, FileFormat.LINES, offset);
      }
    }

    /** Returns whether the content may have this size. Only gzip reveals it, modulo 2^32. */
    boolean mayHaveSize(long bytes) throws IOException {
      return isCompressed() ? !isGzip() || gzipSize() == (int) bytes : size == bytes;
    }

    private boolean isGzip() {
      return path.toString().endsWith(".gz") && size >= Integer.BYTES;
    }

    /** Returns the lowest 32 bits of the original size, with which a gzip file ends (RFC 1952). */
    private int gzipSize() throws IOException {
      ByteBuffer trailer = ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
      try (FileChannel file = FileChannel.open(path)) {
        FileBytes.read(file, trailer, size - Integer.BYTES);
      }
      return trailer.getInt(0);
    }

    private FileOffset gzipEnd(long sequence) throws IOException {
      Fingerprint content = Fingerprint.empty(FileFormat.LINES);
      byte[] piece = new byte[LogScanner.BLOCK_BYTES];
      try (InputStream file = Files.newInputStream(path);
          InputStream in = new GZIPInputStream(file)) {
        for (int length = in.read(piece); length >= 0; length = in.read(piece)) {
          content.add(ByteBuffer.wrap(piece, 0, length));
        }
      } catch (ZipException | EOFException e) {
        return null;
      }
      return content.offset(sequence);
    }
  }

  private static final Comparator<Member> OLDEST_FIRST =
      Comparator.comparingInt(Member::index)
          .reversed()
          .thenComparing(
              each -> each.date().toArray(BigInteger[]::new), (a, b) -> Arrays.compare(a, b));

  private final Path current;
  private final Path pattern;

  /**
   * @param pattern a path whose last part is a glob for the names of the rotated files
   */
  RotatedFiles(Path current, Path pattern) {
    this.current = current;
    this.pattern = pattern.toAbsolutePath();
  }

  /**
   * Returns the files, the oldest first and the current one last.
   *
   * @throws NoSuchFileException if files are being renamed, so that the result could lack one
   */
  List<Member> list() throws IOException {
    List<Member> first = listOnce();
    List<Member> second = listOnce();
    if (!names(first).equals(names(second))) {
      throw new NoSuchFileException(pattern.toString());
    }
    return second;
  }

  private static List<String> names(List<Member> files) {
    return files.stream().map(each -> each.inode() + " " + each.path()).toList();
  }

  private List<Member> listOnce() throws IOException {
    List<Member> files = new ArrayList<>();
    if (Files.isDirectory(pattern.getParent())) {
      try (DirectoryStream<Path> found =
          Files.newDirectoryStream(pattern.getParent(), pattern.getFileName().toString())) {
        for (Path file : found) {
          addRotated(file, files);
        }
      }
    }
    files.sort(OLDEST_FIRST);
    if (Files.exists(current)) {
      files.add(member(current, 0, List.of()));
    }
    return files;
  }

  private void addRotated(Path file, List<Member> files) throws IOException {
    String name = COMPRESSED.matcher(file.getFileName().toString()).replaceFirst("");
    List<String> numbers =
        NUMBER.matcher(addedPart(name)).results().map(MatchResult::group).toList();
    // While a file is being compressed, it exists in both forms.
    boolean isSecondForm = !file.endsWith(name) && Files.exists(file.resolveSibling(name));
    if (numbers.isEmpty() || isSecondForm) {
      return;
    }
    boolean isIndex = numbers.size() == 1 && numbers.get(0).length() <= MAX_INDEX_DIGITS;
    files.add(
        isIndex
            ? member(file, Integer.parseInt(numbers.get(0)), List.of())
            : member(file, NO_INDEX, numbers.stream().map(BigInteger::new).toList()));
  }

  /**
   * Returns what a name has between the beginning and the end that it shares with the current
   * file's.
   */
  private String addedPart(String name) {
    String plain = current.getFileName().toString();
    int from = Arrays.mismatch(name.toCharArray(), plain.toCharArray());
    if (from < 0) {
      return "";
    }
    String rest = plain.substring(from);
    String added = name.substring(from);
    return added.endsWith(rest) ? added.substring(0, added.length() - rest.length()) : added;
  }

  private static Member member(Path file, int index, List<BigInteger> date) throws IOException {
    Map<String, Object> found = Files.readAttributes(file, "unix:ino,size,lastModifiedTime");
    return new Member(
        file,
        (Long) found.get("ino") & INODE_MASK,
        (Long) found.get("size"),
        (FileTime) found.get("lastModifiedTime"),
        index,
        date);
  }

  static long inode(Path file) throws IOException {
    return member(file, 0, List.of()).inode();
  }

  /** Returns why one file of a list may not be followed by the next, or null if it is. */
  String findBreak(List<Member> files, int position) {
    Member file = files.get(position);
    Member next = files.get(position + 1);
    boolean isLast = next.path().equals(current);
    if (file.index() != NO_INDEX
        && (isLast ? file.index() > 1 : next.index() != file.index() - 1)) {
      return "the file that was written between %s and %s is gone"
          .formatted(file.path(), next.path());
    }
    return null;
  }

  /**
   * Returns a rotated file whose time of last change contradicts its order relative to another one,
   * or null. Some programs number their files in the opposite direction.
   */
  Member findMisordered(List<Member> files, int position) {
    Member file = files.get(position);
    for (int other = 0; other < files.size() && hasComparableTime(file); other++) {
      int age = files.get(other).modified().compareTo(file.modified());
      // Compression may set a new time, but programs compress their files in order.
      boolean isAlike = files.get(other).isCompressed() == file.isCompressed();
      if (isAlike
          && hasComparableTime(files.get(other))
          && (other < position ? age > 0 : age < 0)) {
        return files.get(other);
      }
    }
    return null;
  }

  private boolean hasComparableTime(Member file) {
    return file.size() > 0 && !file.path().equals(current);
  }
}
