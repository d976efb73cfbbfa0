package io.picsou.rsm.etcd.internal.failover;

/** The person who runs a command, and the commands that messages recommend. */
public interface Operator {
  /** Prints one line. */
  void say(String line);

  /** Asks for confirmation. Without a terminal the answer is yes. */
  default boolean confirm(String question) {
    return true;
  }

  /** The command that replicates one site to another. */
  default String replicateCommand(Site from, Site to) {
    String prefixes = prefixOption("--prefix", from);
    if (!from.root().equals(to.root())) {
      prefixes += " --to-prefix '" + to.root().toStringUtf8() + "'";
    }
    return "picsou mirror %s %s%s".formatted(from.name(), to.name(), prefixes);
  }

  /** The command for a planned switch. */
  default String switchCommand(Site from, Site to) {
    return "picsou promote %s --source %s%s"
        .formatted(to.name(), from.name(), prefixOption("--prefix", to));
  }

  /** The command that promotes a site whose source is lost. */
  default String promoteLostCommand(Site site) {
    return "picsou promote --lost " + site.name() + prefixOption("--prefix", site);
  }

  private static String prefixOption(String option, Site site) {
    return site.root().isEmpty() ? "" : " " + option + " '" + site.root().toStringUtf8() + "'";
  }
}
