package io.picsou.lab.bench;

import io.picsou.lab.bench.replica.ReplicaHost;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;

/** {@code picsou bench replica}: the child process in which a comparison runs its replicas. */
@Command(
    name = "replica",
    hidden = true,
    description = "Hosts the replicas of a benchmark. It is controlled through standard input.")
final class ReplicaCommand implements Callable<Integer> {
  @Override
  public Integer call() throws IOException {
    ReplicaHost.serve(System.in, System.out);
    return ExitCode.OK;
  }
}
