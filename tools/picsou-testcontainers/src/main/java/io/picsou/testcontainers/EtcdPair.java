package io.picsou.testcontainers;

import io.picsou.testcontainers.PicsouContainer.Result;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.images.builder.Transferable;

/**
 * A primary and a standby etcd cluster that {@code picsou connect} manages, as in production. Side
 * a is the primary at the start. {@link #start} returns when b has all keys of a.
 *
 * <pre>{@code
 * try (EtcdPair pair = new EtcdPair(Path.of("picsou/build/dist"))) {
 *   pair.start();
 *   pair.a().put("greeting", "hello");
 *   pair.failover("b");
 *   assertEquals("hello", pair.b().get("greeting"));
 * }
 * }</pre>
 */
public final class EtcdPair extends EtcdSites<EtcdPair> {
  private static final String PAIR_FILE = "/picsou/pair.properties";

  /** This advice needs running containers. The exception has the status instead. */
  private static final Pattern STATUS_ADVICE =
      Pattern.compile(" (See|Check replication with) picsou status[.,].*");

  private final Path commandArchive;
  private PicsouContainer picsou;

  /**
   * Describes a pair; {@link #start} starts it.
   *
   * @param release a directory with the files of one release, as {@code make dist} writes them: the
   *     two plugin archives and picsou-VERSION.tar.gz
   */
  public EtcdPair(Path release) {
    super(new Release(release).plugins());
    commandArchive = new Release(release).commandArchive();
  }

  @Override
  EtcdPair self() {
    return this;
  }

  @Override
  List<GenericContainer<?>> tools(String javaImage, Network serversNetwork) {
    String pair = Examples.read("pair.properties") + receivers("a") + receivers("b");
    picsou =
        new PicsouContainer(javaImage, serversNetwork, "picsou", commandArchive)
            .withCopyToContainer(Transferable.of(pair), PAIR_FILE);
    return List.of(picsou);
  }

  private static String receivers(String side) {
    return "%s.picsou.receiving.places=%s:7100-7109\n".formatted(side, LinkNetwork.host(side));
  }

  @Override
  void startReplication() {
    connectOrThrow("start", "a", "b");
  }

  /**
   * Makes a side the primary by a planned switch, which loses no write, and reverses replication.
   * Stop the clients of the old primary first.
   *
   * @param side "a" or "b"
   * @return the output of {@code picsou connect failover}
   * @throws IllegalStateException if the command fails. The message has its output.
   */
  public String failover(String side) {
    return explainedFailover(side);
  }

  /**
   * Makes a side the primary after the other side was lost. Writes that had not been replicated are
   * missing. Call it again when the lost side is back, to make that side the standby.
   *
   * @param side "a" or "b"
   * @return the output of {@code picsou connect failover --lost}
   * @throws IllegalStateException if the command fails. The message has its output.
   */
  public String failoverAfterLoss(String side) {
    return explainedFailover(side, "--lost");
  }

  /**
   * Runs {@code picsou connect SUBCOMMAND PAIR-FILE ARGUMENT...}, and waits until it exits.
   *
   * @param listener receives each line of output as soon as it is printed, on another thread. It
   *     can stop and move clients when the command asks for that.
   */
  public Result connect(Consumer<String> listener, String subcommand, String... arguments) {
    requireStarted();
    List<String> all = new ArrayList<>(List.of("connect", subcommand, PAIR_FILE));
    all.addAll(List.of(arguments));
    return picsou.run(listener, all);
  }

  private String explainedFailover(String... arguments) {
    requireStarted();
    try {
      return connectOrThrow("failover", arguments);
    } catch (RuntimeException e) {
      throw Diagnosis.explain(e, describe());
    }
  }

  private String connectOrThrow(String subcommand, String... arguments) {
    Result result = connect(line -> {}, subcommand, arguments);
    if (result.exitCode() != 0) {
      throw new IllegalStateException(
          "picsou connect %s exited with code %s:%n%s"
              .formatted(
                  subcommand,
                  result.exitCode(),
                  STATUS_ADVICE.matcher(result.output()).replaceAll("")));
    }
    return result.output();
  }
}
