package io.picsou.standby.failover;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.scan.ProgressListener;
import io.picsou.etcd.replication.records.Scope;
import io.picsou.standby.promotion.Promotion;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The interface to the person who runs a command. It prints progress, asks for confirmation, and
 * builds the command lines that messages recommend.
 */
public interface Operator extends ProgressListener {
  /** The activity with which every command begins. */
  String CHECKING = "checking the clusters";

  /** Prints whole sentences, or an indented detail of the progress. */
  void say(String line);

  /**
   * Names the work that follows, in case that it takes long.
   *
   * @param step a phrase such as "checking the clusters"
   */
  default void beginStep(String step) {}

  @Override
  default void onProgress(String activity, long done, long total) {}

  /** Asks for confirmation. Without a terminal the answer is yes. */
  default boolean confirm(String question) {
    return true;
  }

  /**
   * Returns whether somebody answers {@link #confirm}. Otherwise the clients were stopped before
   * the command began, and already wait for it.
   */
  default boolean isInteractive() {
    return false;
  }

  /** Returns the promotion with the operator's options. All ranges of a command must share it. */
  default Promotion promotion() {
    return new Promotion(Set.of());
  }

  /** Returns whether the command applies the entries in a sink's topic before it fences it. */
  default boolean drainsTopics() {
    return true;
  }

  /** Returns the command that replicates one site to another. */
  default String replicateCommand(Site from, Site to) {
    if (!from.scope().isSameAs(Scope.ofPrefix(from.scope().prefix()))) {
      // A mirror cannot select these keys, and would overwrite others.
      return "picsou connect start PAIR_FILE SIDE_OF_%s SIDE_OF_%s"
          .formatted(from.name(), to.name());
    }
    String prefixes = prefixOptions(from);
    if (!from.root().equals(to.root())) {
      prefixes += " --to-prefix " + quoted(to.root());
    }
    return "picsou mirror %s %s%s".formatted(from.name(), to.name(), prefixes);
  }

  /** Returns the command for a planned switch. */
  default String switchCommand(Site from, Site to) {
    return "picsou promote %s --source %s%s".formatted(to.name(), from.name(), rangeOptions(to));
  }

  /** Returns the command that promotes a site whose source is lost. */
  default String promoteLostCommand(Site site) {
    return "picsou promote --lost " + site.name() + rangeOptions(site);
  }

  /** Returns the options that keep a promotion from affecting other keys than the site's. */
  static String rangeOptions(Site site) {
    String options = prefixOptions(site) + appliedPrefixOption(site);
    // --prefix would also select the mirrors and sinks that write the excluded keys.
    return site.isMirror() || site.scope().exclude().isEmpty()
        ? options
        : options + logOption(site.sinkKeys().log());
  }

  /** Returns the option that selects the sink of a log. */
  static String logOption(String log) {
    return " --log " + quoted(log);
  }

  /** Returns the option that locates the site's checkpoints, unless the default does. */
  static String appliedPrefixOption(Site site) {
    String applied = site.config().appliedPrefix();
    return applied.equals(EtcdConfig.DEFAULT_APPLIED_PREFIX)
        ? ""
        : " --applied-prefix " + quoted(applied);
  }

  /** Returns the options that select the site's prefixes. */
  static String prefixOptions(Site site) {
    Scope scope = site.isMirror() ? Scope.ofPrefix(site.root()) : site.scope();
    return scope.include().stream()
        .map(each -> " --prefix " + quoted(each))
        .collect(Collectors.joining());
  }

  private static String quoted(ByteString prefix) {
    return quoted(prefix.toStringUtf8());
  }

  private static String quoted(String text) {
    return "'" + text.replace("'", "'\\''") + "'";
  }

  /** Returns text as one word of a shell command, in quotes if it needs them. */
  static String word(String text) {
    return text.matches("[\\w./:,-]+") ? text : quoted(text);
  }
}
