package io.picsou.cli;

import java.util.List;

/**
 * Subcommands of {@code picsou} that another module adds: a class with a public constructor without
 * parameters, registered for {@link java.util.ServiceLoader}.
 */
public interface MoreCommands {
  /** New objects with picocli's annotations, in the order in which the help lists them. */
  List<Object> commands();
}
