package io.picsou.cli.failover;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import io.picsou.rsm.etcd.EtcdRequests;
import io.picsou.rsm.etcd.internal.failover.RescueFile;
import io.picsou.rsm.etcd.internal.failover.RescueFile.Entry;
import io.picsou.rsm.etcd.internal.failover.RescueLoader;
import io.picsou.rsm.etcd.keys.KeyText;
import io.picsou.runner.InvalidConfigurationException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.apache.kafka.common.config.ConfigException;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code picsou rescue}: loads a rescue file into an etcd cluster. */
@Command(
    name = "rescue",
    description = {
      "Loads a rescue file into an etcd cluster, usually the primary.",
      "By default it only creates keys that the cluster lacks. It lists the keys that have another"
          + " value there, and the exit code is then 1. The file is text: delete the lines that"
          + " you do not want."
    })
public final class RescueCommand implements Callable<Integer> {
  private static final Duration ETCD_TIMEOUT = Duration.ofSeconds(30);

  /** The UTF-8 byte order mark, decoded as ISO 8859-1. */
  private static final String BYTE_ORDER_MARK = "\u00ef\u00bb\u00bf";

  @Parameters(index = "0", paramLabel = "FILE", description = "The rescue file.")
  private Path file;

  @Parameters(
      index = "1",
      paramLabel = "CLUSTER",
      description = "Client addresses of the cluster's members, separated by commas.")
  private String cluster;

  @Option(names = "--overwrite", description = "Also change and delete keys that the cluster has.")
  private boolean overwrite;

  @Option(
      names = "--all",
      description = "Also load superseded values, and keys that had a lease. They get no lease.")
  private boolean all;

  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      description = "Load only the keys that begin with this. Default: all keys")
  private String prefix = "";

  @Option(
      names = "--to-prefix",
      paramLabel = "PREFIX",
      description = "What the loaded keys begin with instead. Default: the same as in the file")
  private String toPrefix;

  @Mixin private EtcdLogin.Source login;
  @Spec private CommandSpec spec;

  private long selected;
  private long conflicts;

  private interface EntryConsumer {
    void accept(Entry entry) throws InterruptedException;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    // A damaged file is refused before anything is written.
    long entries = read(entry -> {});
    PrintWriter out = spec.commandLine().getOut();
    try (EtcdRequests etcd =
        new EtcdRequests(login.connect("CLUSTER", cluster).config(), ETCD_TIMEOUT)) {
      RescueLoader loader = new RescueLoader(etcd, overwrite, this::reportConflict);
      read(entry -> load(entry, loader));
      loader.flush();
    } catch (ConfigException e) {
      throw new InvalidConfigurationException(List.of(e.getMessage()));
    }
    out.printf(
        "Loaded %d of %d entries. Conflicts: %d. Skipped: %d.%n",
        selected - conflicts, entries, conflicts, entries - selected);
    out.flush();
    return conflicts == 0 ? ExitCode.OK : ExitCode.SOFTWARE;
  }

  private void load(Entry entry, RescueLoader loader) throws InterruptedException {
    ByteString from = ByteString.copyFromUtf8(prefix);
    if (entry.key().startsWith(from) && (all || entry.kind() == RescueFile.Kind.DIVERGED)) {
      ByteString to = toPrefix == null ? from : ByteString.copyFromUtf8(toPrefix);
      selected++;
      loader.add(
          new Entry(entry.kind(), to.concat(entry.key().substring(from.size())), entry.value()));
    }
  }

  private void reportConflict(Entry entry) {
    conflicts++;
    spec.commandLine()
        .getOut()
        .printf(
            "%s exists in the cluster; --overwrite %s%n",
            KeyText.of(entry.key()), entry.value() == null ? "deletes it" : "replaces its value");
  }

  /** Returns the number of entries. */
  private long read(EntryConsumer consumer) throws IOException, InterruptedException {
    try (BufferedReader lines = Files.newBufferedReader(file, ISO_8859_1)) {
      String header = lines.readLine();
      if (header == null || !header.replace(BYTE_ORDER_MARK, "").equals(RescueFile.HEADER)) {
        throw invalid(1, "expected '" + RescueFile.HEADER + "'");
      }
      long number = 1;
      long entries = 0;
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        number++;
        if (!line.isBlank()) {
          consumer.accept(parse(line, number));
          entries++;
        }
      }
      return entries;
    }
  }

  private Entry parse(String line, long number) {
    try {
      return Entry.parse(line);
    } catch (IllegalArgumentException e) {
      // The line is not quoted, because values may be secret.
      throw invalid(number, "expected 'KIND put KEY VALUE' or 'KIND delete KEY', with %XX escapes");
    }
  }

  private InvalidConfigurationException invalid(long line, String problem) {
    return new InvalidConfigurationException(List.of("%s:%d: %s".formatted(file, line, problem)));
  }
}
