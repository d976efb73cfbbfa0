package io.picsou.cli.process;

import io.picsou.runner.InvalidConfigurationException;
import io.picsou.standby.promotion.PromotionRefusedException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.ParseResult;

/** Turns what a subcommand throws into a message on standard error and an exit code. */
public final class ErrorReport implements IExecutionExceptionHandler {
  /** The messages of these exceptions contain only the path, so the reason is added. */
  private static final Map<Class<?>, String> FILE_ERRORS =
      Map.of(
          NoSuchFileException.class, "no such file or directory",
          AccessDeniedException.class, "permission denied",
          FileAlreadyExistsException.class, "already exists",
          NotDirectoryException.class, "is not a directory",
          DirectoryNotEmptyException.class, "is not empty");

  @Override
  public int handleExecutionException(Exception e, CommandLine command, ParseResult parsed)
      throws Exception {
    if (e instanceof InvalidConfigurationException) {
      command.getErr().println(command.getColorScheme().errorText(e.getMessage()));
      return ExitCode.USAGE;
    }
    command.getErr().println(command.getColorScheme().errorText(describe(e)));
    if (e instanceof PromotionRefusedException refusal) {
      refusal
          .skipOption()
          .ifPresent(parts ->
              command
                  .getErr()
                  .printf("To accept that, run: %s --skip %s%n", TypedCommand.of(parsed), parts));
    }
    if (System.getProperty("org.slf4j.simpleLogger.defaultLogLevel") != null) {
      e.printStackTrace(command.getErr());
    }
    return ExitCode.SOFTWARE;
  }

  /** Joins the messages of an exception and its causes into one line, without repetitions. */
  public static String describe(Throwable failure) {
    StringBuilder text = new StringBuilder();
    String last = "";
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      String message = cause.getMessage() == null ? cause.toString() : cause.getMessage();
      if (!last.contains(message)) {
        text.append(text.isEmpty() ? "" : ": ").append(message).append(reason(cause));
        last = message;
      }
    }
    return text.toString();
  }

  private static String reason(Throwable cause) {
    String reason = FILE_ERRORS.get(cause.getClass());
    boolean missing = cause instanceof FileSystemException file && file.getReason() == null;
    return missing && reason != null ? ": " + reason : "";
  }
}
