package io.picsou.bench;

import io.picsou.cli.MoreCommands;
import java.util.List;

/** Adds {@code bench} to the {@code picsou} command. */
public final class BenchCommands implements MoreCommands {
  @Override
  public List<Object> commands() {
    return List.of(new BenchCommand());
  }
}
