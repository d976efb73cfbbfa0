package io.picsou.rsm.internal.rotation;

import java.io.IOException;

/** The result of looking for a file of a rotated log. */
public sealed interface Lookup<T> {
  /** The file, or what was wanted of it. */
  record Found<T>(T value) implements Lookup<T> {}

  /** No file can be read now. The reason of {@link Cause#BLOCKED} includes the remedy. */
  record Missing<T>(Cause cause, String reason) implements Lookup<T> {
    <R> Lookup<R> cast() {
      return new Missing<>(cause, reason);
    }
  }

  /** Why no file can be read. */
  enum Cause {
    /** No further file has content. */
    END,
    /** The log has no file at all. */
    NO_FILES,
    /** The files are changing, and the wait for them ends by itself. */
    PENDING,
    /** The open file is outdated, so the offset must find the position again. */
    REOPEN,
    /** The files do not show what comes next. A rotation in progress can cause it for a moment. */
    BLOCKED
  }

  /** A further step of a lookup. */
  interface Step<T, R> {
    /** Continues with what was found. */
    Lookup<R> apply(T value) throws IOException;
  }

  /** Returns a result that needs no reason. */
  static <T> Lookup<T> missing(Cause cause) {
    return new Missing<>(cause, "");
  }

  /** Returns a result whose reason is a format string with its arguments. */
  static <T> Lookup<T> blocked(String reason, Object... arguments) {
    return new Missing<>(Cause.BLOCKED, reason.formatted(arguments));
  }

  /** Returns whether nothing was found for this cause. */
  default boolean is(Cause cause) {
    return this instanceof Missing<T> missing && missing.cause() == cause;
  }

  /** Takes the next step if something was found. */
  default <R> Lookup<R> then(Step<T, R> step) throws IOException {
    return this instanceof Found<T> found ? step.apply(found.value()) : ((Missing<T>) this).cast();
  }
}
