package io.picsou.cli.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.util.Objects;
import picocli.CommandLine.ExitCode;

/**
 * The standard output of the process. It remembers why a write has failed, which Java's print
 * streams hide, so that lost output can fail the command. Thread-safe.
 */
public final class StandardOutput extends OutputStream {
  private static final StandardOutput INSTANCE = new StandardOutput();

  private final OutputStream file = new FileOutputStream(FileDescriptor.out);
  private volatile IOException failure;
  private boolean isReported;

  private StandardOutput() {}

  /** Replaces {@link System#out}. Other programs read the output, so it is always UTF-8. */
  public static void install() {
    System.setOut(new PrintStream(INSTANCE, true, UTF_8));
  }

  /**
   * Returns the exit code of the process, given that of its command. If output was lost, it says so
   * on standard error, and the result is not 0. A reader that has closed its pipe has lost nothing.
   */
  public static synchronized int exitCode(int ofCommand) {
    IOException lost = INSTANCE.failure;
    if (lost == null || isClosedPipe(lost)) {
      return ofCommand;
    }
    if (!INSTANCE.isReported) {
      INSTANCE.isReported = true;
      System.err.println("The standard output is incomplete: " + lost.getMessage());
    }
    return ofCommand == ExitCode.OK ? ExitCode.SOFTWARE : ofCommand;
  }

  /**
   * Java reports EPIPE only as a text in the user's language, so this provokes that error to learn
   * the text.
   */
  private static boolean isClosedPipe(IOException failure) {
    try {
      Pipe pipe = Pipe.open();
      pipe.source().close();
      try (Pipe.SinkChannel sink = pipe.sink()) {
        sink.write(ByteBuffer.allocate(1));
      }
      return false;
    } catch (IOException closed) {
      return Objects.equals(closed.getMessage(), failure.getMessage());
    }
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
    try {
      file.write(bytes, offset, length);
    } catch (IOException e) {
      if (failure == null) {
        failure = e;
      }
      throw e;
    }
  }
}
