package io.picsou.testcontainers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.images.builder.Transferable;

/**
 * Repeats the changes of a local directory in a container. An append stays an append, and a rename
 * stays a rename, because the file source follows rotations. Not thread-safe.
 */
final class DirectoryUpload implements Closeable {
  private static final String CHUNK = "/tmp/picsou-chunk";

  /**
   * Each file also has a hard link under its ID, so renames can overwrite each other's names. The
   * script may run again after a container was killed in the middle of it.
   */
  private static final String SCRIPT =
      """
      mkdir -p /tmp/picsou-files %1$s
      cd %1$s
      action=$1 file=/tmp/picsou-files/$2 old=./$3 new=./$4 offset=$5 modified=$6
      case $action in
        append | finish) : >>"$file"; tail -c +$(($(stat -c %%s "$file") - offset + 1)) %2$s >>"$file" ;;
        replace) cat %2$s >"$file" ;;
        link) mkdir -p "${new%%/*}"; exec ln -sfn "$(cat %2$s)" "$new" ;;
        unlink) [ ! -L "$old" ] || rm "$old"; exit ;;
        delete) [ ! "$old" -ef "$file" ] || rm "$old"; exec rm -f "$file" ;;
      esac
      [ "$action" != finish ] || exit 0
      touch -d "@$modified" "$file"
      mkdir -p "${new%%/*}"
      [ "$old" -ef "$file" ] || { old=$file.new; ln -f "$file" "$old"; }
      [ "$old" = "$new" ] || [ "$new" -ef "$file" ] || mv -f "$old" "$new"
      """
          .formatted(DirectoryMount.TARGET, CHUNK);

  /** The key stays the same when a file is renamed, if the file system has such keys. */
  private record LocalFile(Object key, String name, boolean isLink, long size, FileTime modified) {}

  @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
  private record Sent(String id, LocalFile file, byte[] content) {}

  private final Path directory;
  private final GenericContainer<?> container;
  private final Map<Object, Sent> sent = new HashMap<>();

  /** An open file stays readable after its deletion, and no new file can get its key. */
  private final Map<Object, FileChannel> open = new HashMap<>();

  DirectoryUpload(Path directory, GenericContainer<?> container) {
    this.directory = directory;
    this.container = container;
  }

  /**
   * Sends what has changed since the last call, except for the files with these names. If it fails,
   * for example because a file was renamed meanwhile, the next call sends the rest.
   */
  void update(Set<String> excluded) throws IOException {
    closeExcept(sent.keySet());
    Map<Object, LocalFile> files = list(excluded);
    List<Sent> changes = new ArrayList<>();
    for (LocalFile file : files.values()) {
      Sent before = sent.get(file.key());
      if (before == null || !before.file().equals(file)) {
        changes.add(new Sent(UUID.randomUUID().toString(), file, read(file)));
      }
    }
    if (!names(files).equals(names(list(excluded)))) {
      throw new IOException("Files in " + directory + " were renamed while they were read.");
    }
    List<Sent> deleted =
        sent.values().stream().filter(before -> !files.containsKey(before.file().key())).toList();
    for (Sent before : deleted) {
      // The reader needs the last lines of a file before it sees the next one.
      byte[] known = before.content();
      byte[] content = open.containsKey(before.file().key()) ? read(before.file()) : known;
      if (content.length > known.length && startsWith(content, known)) {
        send("finish", before, before.file(), content, known.length);
      }
    }
    // A rotator handles the oldest file first: log.2, then log.1, then log.
    changes.sort(
        Comparator.comparing((Sent change) -> change.file().modified())
            .thenComparing(change -> change.file().name(), Comparator.reverseOrder()));
    for (Sent change : changes) {
      send(change);
    }
    for (Sent before : deleted) {
      run(before.file().isLink() ? "unlink" : "delete", before, before.file(), 0);
      sent.remove(before.file().key());
    }
  }

  private void send(Sent change) throws IOException {
    LocalFile file = change.file();
    Sent before = sent.get(file.key());
    boolean isAppend = before != null && startsWith(change.content(), before.content());
    if (before == null) {
      before = new Sent(change.id(), file, new byte[0]);
    }
    int offset = isAppend && !file.isLink() ? before.content().length : 0;
    String action = file.isLink() ? "link" : isAppend ? "append" : "replace";
    send(action, before, file, change.content(), offset);
    sent.put(file.key(), new Sent(before.id(), file, change.content()));
  }

  private void send(String action, Sent before, LocalFile file, byte[] content, int offset)
      throws IOException {
    byte[] chunk = Arrays.copyOfRange(content, offset, content.length);
    container.copyFileToContainer(Transferable.of(chunk), CHUNK);
    run(action, before, file, offset);
  }

  private void run(String action, Sent before, LocalFile file, int offset) throws IOException {
    DirectoryMount.shell(
        container,
        SCRIPT,
        action,
        before.id(),
        before.file().name(),
        file.name(),
        Integer.toString(offset),
        Long.toString(file.modified().toInstant().getEpochSecond()));
  }

  private byte[] read(LocalFile file) throws IOException {
    Path path = directory.resolve(file.name());
    if (file.key().equals(file.name())) {
      return file.isLink()
          ? Files.readSymbolicLink(path).toString().getBytes(UTF_8)
          : Files.readAllBytes(path);
    }
    if (!open.containsKey(file.key())) {
      open.put(file.key(), FileChannel.open(path));
    }
    return Channels.newInputStream(open.get(file.key()).position(0)).readAllBytes();
  }

  @Override
  public void close() throws IOException {
    closeExcept(Set.of());
  }

  private void closeExcept(Set<Object> keys) throws IOException {
    for (Object key : List.copyOf(open.keySet())) {
      if (!keys.contains(key)) {
        open.remove(key).close();
      }
    }
  }

  private Map<Object, LocalFile> list(Set<String> excluded) throws IOException {
    Map<Object, LocalFile> files = new HashMap<>();
    Path root = directory.toRealPath();
    try (Stream<Path> paths = Files.walk(root)) {
      for (Path path : paths.toList()) {
        String name = root.relativize(path).toString().replace(File.separatorChar, '/');
        var found = Files.readAttributes(path, BasicFileAttributes.class, NOFOLLOW_LINKS);
        boolean isLink = found.isSymbolicLink();
        if ((isLink || found.isRegularFile()) && !excluded.contains(name)) {
          Object key = isLink ? name : Objects.requireNonNullElse(found.fileKey(), name);
          files.put(key, new LocalFile(key, name, isLink, found.size(), found.lastModifiedTime()));
        }
      }
    }
    return files;
  }

  private static Map<Object, String> names(Map<Object, LocalFile> files) {
    Map<Object, String> names = new HashMap<>();
    files.forEach((key, file) -> names.put(key, file.name()));
    return names;
  }

  static boolean startsWith(byte[] content, byte[] prefix) {
    return content.length >= prefix.length
        && Arrays.equals(content, 0, prefix.length, prefix, 0, prefix.length);
  }
}
