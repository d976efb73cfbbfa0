package io.picsou.rsm.etcd.internal.failover;

import io.picsou.rsm.etcd.internal.promotion.Promotion;
import java.util.Set;

/**
 * The interface to the person who runs a command. It prints progress, asks for confirmation, and
 * builds the command lines that messages recommend.
 */
public interface Operator {
  /** Prints one line. */
  void say(String line);

  /** Asks for confirmation. Without a terminal the answer is yes. */
  default boolean confirm(String question) {
    return true;
  }

  /** Returns the promotion with the operator's options. All ranges of a command must share it. */
  default Promotion promotion() {
    return new Promotion(Set.of());
  }

  /** Returns the command that replicates one site to another. */
  default String replicateCommand(Site from, Site to) {
    String prefixes = prefixOption("--prefix", from);
    if (!from.root().equals(to.root())) {
      prefixes += " --to-prefix '" + to.root().toStringUtf8() + "'";
    }
    return "picsou mirror %s %s%s".formatted(from.name(), to.name(), prefixes);
  }

  /** Returns the command for a planned switch. */
  default String switchCommand(Site from, Site to) {
    return "picsou promote %s --source %s%s"
        .formatted(to.name(), from.name(), prefixOption("--prefix", to));
  }

  /** Returns the command that promotes a site whose source is lost. */
  default String promoteLostCommand(Site site) {
    return "picsou promote --lost " + site.name() + prefixOption("--prefix", site);
  }

  private static String prefixOption(String option, Site site) {
    return site.root().isEmpty() ? "" : " " + option + " '" + site.root().toStringUtf8() + "'";
  }
}
