package io.picsou.cli.log;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.etcd.replication.read.DecodedEntry;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.file.FileLogReader;
import io.picsou.rsm.file.FileLogReader.IfMissing;
import io.picsou.rsm.file.LogFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code picsou log cat}. */
@Command(
    name = "cat",
    description = {
      "Prints the entries of a log file, one per line: sequence number, key and payload,"
          + " separated by tabs.",
      "A value that is not a single line of UTF-8 text is printed in Base64 after 'base64:'."
          + " A missing key or payload is printed as '-'."
    })
final class CatCommand implements Callable<Integer> {
  private static final int READ_BYTES = 1 << 20;

  @Parameters(paramLabel = "FILE", description = "The log file, or the directory of segments.")
  private Path file;

  @Option(
      names = "--from",
      paramLabel = "SEQUENCE",
      description = "The first entry to print. Default: the first that the log still has")
  private Long from;

  @Option(names = "--to", paramLabel = "SEQUENCE", description = "The last entry to print.")
  private long to = Long.MAX_VALUE;

  @Option(names = "--json", description = "Print one JSON object per line.")
  private boolean json;

  @Option(
      names = "--etcd",
      description = "Decode the entries of an etcd log, and print their keys and values as JSON.")
  private boolean etcd;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException, InterruptedException {
    long first = from == null ? Math.min(to, LogFiles.first(file)) : from;
    if (first < 1 || to < first) {
      throw new ParameterException(
          spec.commandLine(), "--from must be at least 1 and --to not below --from");
    }
    PrintWriter out = spec.commandLine().getOut();
    Function<Entry, String> form = json ? EntryText::json : EntryText::line;
    if (etcd) {
      form = this::etcdJson;
    }
    try (FileLogReader reader = FileLogReader.open(file, first - 1, 0, IfMissing.FAIL)) {
      Frame frame = reader.read(READ_BYTES, Duration.ZERO);
      while (frame != null && print(frame, form, out)) {
        frame = reader.read(READ_BYTES, Duration.ZERO);
      }
      reader.tornTail().ifPresent(t -> spec.commandLine().getErr().println(file + ": " + t));
    } finally {
      out.flush();
    }
    return ExitCode.OK;
  }

  private String etcdJson(Entry entry) {
    try {
      return EntryText.json(DecodedEntry.of(entry));
    } catch (IllegalArgumentException e) {
      throw new RsmException(
          "%s: entry %s is not an etcd entry (%s). Print the log without --etcd."
              .formatted(file, entry.sequence(), e.getMessage()),
          false,
          e);
    }
  }

  /** Returns true if later entries should be printed too. */
  private boolean print(Frame frame, Function<Entry, String> form, PrintWriter out) {
    for (Entry entry : frame.entries()) {
      if (entry.sequence() > to) {
        return false;
      }
      // Unlike println, this does not flush each line.
      out.append(form.apply(entry)).append(System.lineSeparator());
    }
    return frame.last() < to && !out.checkError();
  }
}
