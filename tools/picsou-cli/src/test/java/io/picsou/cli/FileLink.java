package io.picsou.cli;

import io.picsou.common.local.LocalPorts;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.file.FileLogAppender;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * A link with two replicas on either side, from log files to log files: its connectors, which a
 * test may change, and its files, which a test may damage.
 */
final class FileLink {
  /** The initial number of entries in each log of the sending side. */
  static final int ENTRIES = 500;

  /** The entry that {@link #damage} changes. */
  static final int DAMAGED = 250;

  private static final int PAYLOAD = 200;
  private static final int HEADER = 16;
  private static final int RECORD = 224;

  private final Path directory;
  private final String name;
  private final Map<String, Map<String, String>> connectors = new TreeMap<>();

  /**
   * @param name of the link, which the names of its connectors begin with
   */
  FileLink(Path directory, String name) throws IOException {
    this.directory = directory;
    this.name = name;
    List<Integer> ports = LocalPorts.next(2);
    String receivers = "0@127.0.0.1:%s,1@127.0.0.1:%s".formatted(ports.get(0), ports.get(1));
    for (int i = 0; i < 2; i++) {
      String a = name + "-a-" + i;
      String b = name + "-b-" + i;
      add("a-" + i + "-source", "source.FileSource", "topic=" + a, "file.path=" + log("a", i));
      add("a-" + i + "-sink", "sink.PicsouSink", "topics=" + a);
      add("b-" + i + "-source", "source.PicsouSource", "topic=" + b);
      add("b-" + i + "-sink", "sink.FileSink", "topics=" + b, "file.path=" + log("b", i));
      set("a-" + i + "-source", "rsm.id", "a");
      for (String end : List.of("a-" + i + "-sink", "b-" + i + "-source")) {
        set(end, "picsou.link.id", name);
        set(end, "picsou.replica.id", "" + i);
        set(end, "picsou.sending.cluster", "a");
        set(end, "picsou.sending.replicas", "0,1");
        set(end, "picsou.sending.r", "0"); // One sender is enough.
        set(end, "picsou.receiving.cluster", "b");
        set(end, "picsou.receiving.replicas", receivers);
      }
      append(i, 1, ENTRIES);
    }
  }

  /** Adds a connector, with the link's name as a prefix of its name. */
  void add(String connector, String type, String... settings) {
    Map<String, String> all = new TreeMap<>();
    connectors.put(connector, all);
    set(connector, "name", name + "-" + connector);
    set(connector, "connector.class", "io.picsou.connect." + type + "Connector");
    for (String setting : settings) {
      int equals = setting.indexOf('=');
      set(connector, setting.substring(0, equals), setting.substring(equals + 1));
    }
  }

  void set(String connector, String setting, String value) {
    connectors.get(connector).put(setting, value);
  }

  void unset(String connector, String setting) {
    connectors.get(connector).remove(setting);
  }

  /** Leaves out the connectors of a side, a or b. */
  FileLink without(String side) {
    connectors.keySet().removeIf(connector -> connector.startsWith(side + "-"));
    return this;
  }

  Path log(String side, int replica) {
    return directory.resolve(name + "-" + side + "-" + replica + ".log");
  }

  void append(int replica, long first, long last) {
    try (FileLogAppender log = FileLogAppender.open(log("a", replica))) {
      log.append(
          Frame.of(
              LongStream.rangeClosed(first, last)
                  .mapToObj(k -> Entry.of(k, new byte[PAYLOAD]))
                  .toList()));
    }
  }

  /** Flips a bit in the payload of an entry. All entries have the same size. */
  void damage(int replica) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(log("a", replica).toFile(), "rw")) {
      long place = file.length() * DAMAGED / ENTRIES - PAYLOAD / 2;
      file.seek(place);
      int old = file.read();
      file.seek(place);
      file.write(old ^ 1);
    }
  }

  /** Cuts a log's last entry in two. */
  void tear(String side, int replica) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(log(side, replica).toFile(), "rw")) {
      file.setLength(file.length() - PAYLOAD / 2);
    }
  }

  /** Writes the connectors' files. */
  List<String> files() throws IOException {
    List<String> files = new ArrayList<>();
    for (Map<String, String> connector : connectors.values()) {
      List<String> lines = new ArrayList<>();
      connector.forEach((key, value) -> lines.add(key + "=" + value));
      Path file = directory.resolve(connector.get("name") + ".properties");
      files.add(Files.write(file, lines).toString());
    }
    return files;
  }

  /** All entries have the same size, so the number of entries follows from the log's length. */
  void awaitDelivered(PicsouProcess process, long at0, long at1) {
    long[] expected = {at0, at1};
    for (int i = 0; i < 2; i++) {
      Path log = log("b", i);
      long bytes = HEADER + expected[i] * RECORD;
      process.awaitThat(
          expected[i] + " entries in " + log, () -> Files.exists(log) && Files.size(log) == bytes);
    }
  }
}
