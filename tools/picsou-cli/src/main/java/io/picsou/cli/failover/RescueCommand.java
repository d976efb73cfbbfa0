package io.picsou.cli.failover;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.runner.InvalidConfigurationException;
import io.picsou.standby.failover.ClusterAccess;
import io.picsou.standby.failover.RescueFile;
import io.picsou.standby.failover.RescueFile.Entry;
import io.picsou.standby.failover.RescueIndex;
import io.picsou.standby.failover.RescueLoader;
import io.picsou.standby.failover.RescueReader;
import io.picsou.standby.failover.RescueTarget;
import io.picsou.standby.failover.Standbys;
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
          + " value there, and the exit code is then 1. The file is text: delete or comment out the"
          + " entries that you do not want, and keep its first and last line."
    })
public final class RescueCommand implements Callable<Integer> {
  private static final Duration ETCD_TIMEOUT = Duration.ofSeconds(30);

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
  private long superseded;

  @Override
  public Integer call() throws IOException, InterruptedException {
    try {
      return rescue();
    } catch (ConfigException | RescueReader.InvalidFileException e) {
      throw new InvalidConfigurationException(List.of(e.getMessage()));
    }
  }

  private int rescue() throws IOException, InterruptedException {
    // A damaged file is refused before anything is written.
    RescueIndex index;
    try (RescueReader reader = open()) {
      index = new RescueIndex(reader);
    }
    ClusterAccess end = login.connect("CLUSTER", cluster);
    try (KvClient etcd = new KvClient(end.config(), ETCD_TIMEOUT);
        RescueReader reader = open()) {
      RescueTarget target =
          new RescueTarget(new Standbys(cluster, etcd, end.config(), end.addresses()), this::warn);
      RescueLoader loader = new RescueLoader(etcd, overwrite, this::reportConflict);
      for (long position = 0; position < index.entries(); position++) {
        Entry entry = reader.next();
        if (entry == null) {
          throw invalid("the file has changed while it was loaded; repeat the command");
        }
        if (index.counts(position, entry) && isSelected(entry)) {
          Entry renamed = rename(entry);
          target.check(renamed.key());
          loader.add(renamed);
          selected++;
        } else if (!all && entry.kind() == RescueFile.Kind.SUPERSEDED) {
          superseded++;
        }
      }
      loader.flush();
    }
    PrintWriter out = spec.commandLine().getOut();
    out.printf(
        "Loaded %s of %s entries. Conflicts: %s. Skipped: %s.%n",
        selected - conflicts, index.entries(), conflicts, index.entries() - selected);
    if (superseded > 0) {
      out.printf(
          "%s of the skipped entries are superseded. If their cluster was restored from a backup,"
              + " they may be new writes. Review them, and load them with --all.%n",
          superseded);
    }
    out.flush();
    return conflicts == 0 ? ExitCode.OK : ExitCode.SOFTWARE;
  }

  private RescueReader open() throws IOException {
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      throw invalid("expected a regular file, because it is read twice");
    }
    return new RescueReader(file.toString(), Files.newInputStream(file));
  }

  private boolean isSelected(Entry entry) {
    return entry.key().startsWith(ByteString.copyFromUtf8(prefix))
        && (all || entry.kind() == RescueFile.Kind.DIVERGED);
  }

  private Entry rename(Entry entry) {
    if (toPrefix == null) {
      return entry;
    }
    ByteString suffix = entry.key().substring(ByteString.copyFromUtf8(prefix).size());
    return new Entry(entry.kind(), ByteString.copyFromUtf8(toPrefix).concat(suffix), entry.value());
  }

  private void warn(String warning) {
    PrintWriter err = spec.commandLine().getErr();
    err.println("warning: " + warning);
    err.flush();
  }

  private void reportConflict(Entry entry) {
    conflicts++;
    spec.commandLine()
        .getOut()
        .printf(
            "%s exists in the cluster; --overwrite %s%n",
            KeyText.of(entry.key()), entry.value() == null ? "deletes it" : "replaces its value");
  }

  private InvalidConfigurationException invalid(String problem) {
    return new InvalidConfigurationException(List.of(file + ": " + problem));
  }
}
