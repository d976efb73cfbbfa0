package io.picsou.cli.log;

import io.picsou.core.entry.EntryCodec;
import io.picsou.core.proof.CommitProver;
import io.picsou.rsm.file.FileLogAppender;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.stream.LongStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code picsou log append}. */
@Command(
    name = "append",
    description = {
      "Appends entries to a log file, and creates the file if necessary. The entries are the"
          + " given texts, --count random payloads, or the lines of standard input.",
      "An entry holds its line byte for byte, without the trailing LF. A CR before the LF"
          + " stays in the entry unless --crlf is given. An entry can have up to 64 MiB,"
          + " including its key.",
      "Lines are written as they arrive, and are durable whenever the input pauses or ends."
          + " With --sign, they wait until their block is full or the input ends."
    })
final class AppendCommand implements Callable<Integer> {
  /** An upper bound for the size of a commit proof. */
  private static final int PROOF_BYTES = 64 << 10;

  @Parameters(
      index = "0",
      paramLabel = "FILE",
      description = "The log file, or the directory of segments.")
  private Path file;

  @Parameters(index = "1..*", paramLabel = "TEXT", description = "Payloads, one per entry.")
  private List<String> texts = List.of();

  @Option(names = "--key", description = "The key of every entry. Default: none")
  private String key;

  @Option(names = "--crlf", description = "Lines of standard input may end in CR LF.")
  private boolean crlf;

  @Option(
      names = "--count",
      paramLabel = "N",
      description = "Number of random entries to generate.")
  private long count;

  @Option(
      names = "--bytes",
      paramLabel = "N",
      defaultValue = "100",
      description = "Size of each random payload. Default: ${DEFAULT-VALUE}")
  private int bytes;

  @Option(
      names = "--seed",
      paramLabel = "N",
      defaultValue = "1",
      description = "Seed for the random payloads. Default: ${DEFAULT-VALUE}")
  private long seed;

  @Option(
      names = "--sign",
      paramLabel = "DIRECTORY",
      description = "Add a commit proof to every entry, signed with the keys from 'log keygen'.")
  private Path keys;

  @Option(
      names = "--segment-bytes",
      paramLabel = "N",
      description =
          "Write the log as a directory of segments of at most this size. Default: a single file,"
              + " or 128 MiB if FILE is a directory")
  private long segmentBytes;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    if (count < 0 || bytes < 0 || (count > 0 && !texts.isEmpty())) {
      throw new ParameterException(
          spec.commandLine(), "give texts or --count, and neither --count nor --bytes below 0");
    }
    if (segmentBytes < 0) {
      throw new ParameterException(spec.commandLine(), "--segment-bytes must not be below 0");
    }
    CommitProver prover = keys == null ? null : new KeyDirectory(keys).prover();
    try (FileLogAppender log = FileLogAppender.open(file, segmentBytes)) {
      BlockWriter writer = new BlockWriter(log, key == null ? null : utf8(key), prover);
      int exitCode = ExitCode.OK;
      if (!texts.isEmpty()) {
        texts.forEach(text -> writer.add(utf8(text)));
      } else if (count > 0) {
        SplittableRandom random = new SplittableRandom(seed);
        LongStream.range(0, count).forEach(i -> writer.add(payload(random)));
      } else {
        exitCode = appendInput(writer);
      }
      writer.force();
      spec.commandLine().getOut().println(file + ": " + log.last() + " entries");
      return exitCode;
    }
  }

  /**
   * Appends standard input. The lines before an oversized one are kept, so that the user can
   * resume.
   */
  private int appendInput(BlockWriter writer) {
    long maxLineBytes = EntryCodec.MAX_ENTRY_BYTES - EntryCodec.OVERHEAD_BYTES;
    maxLineBytes -= (key == null ? 0 : utf8(key).length) + (keys == null ? 0 : PROOF_BYTES);
    InputLines lines =
        new InputLines(System.in, maxLineBytes, crlf, () -> writer.beforeRead(System.in));
    lines.forEachRemaining(writer::add);
    PrintWriter err = spec.commandLine().getErr();
    if (lines.withCr() > 0) {
      err.println(
          "%s lines end in CR LF, and their entries hold the CR; --crlf leaves it out"
              .formatted(lines.withCr()));
    }
    if (lines.tooLong()) {
      err.println(
          "line %s has more than %s bytes, for which an entry has no room; the lines before it are appended"
              .formatted(lines.count() + 1, maxLineBytes));
      return ExitCode.SOFTWARE;
    }
    return ExitCode.OK;
  }

  private byte[] payload(SplittableRandom random) {
    byte[] payload = new byte[bytes];
    random.nextBytes(payload);
    return payload;
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
