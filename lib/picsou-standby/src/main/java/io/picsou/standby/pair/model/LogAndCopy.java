package io.picsou.standby.pair.model;

import io.picsou.common.connect.RsmReplicas;
import io.picsou.common.connect.RsmSettings;
import io.picsou.rsm.file.FileConfig;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What a pair file says about log files. Such a pair has only one direction. Immutable.
 *
 * <pre>
 *   a.workers=worker-a
 *   a.log.path=/var/log/orders-{replica}.log
 *   b.workers=worker-b
 *   b.copy.path=/srv/copies/orders-{replica}.log
 *   rsm.replicas=3
 * </pre>
 */
public record LogAndCopy(Pair pair) {
  public static final String LOG_PATH = "log.path";
  public static final String COPY_PATH = "copy.path";

  /** It begins the names of the connectors and the topics. */
  public static final String NAME = "name";

  static final Set<String> OWN_SETTINGS = Set.of(LOG_PATH, COPY_PATH, NAME);
  static final Set<String> COMMON_SETTINGS = Set.of(NAME, FileConfig.FORMAT);

  private static final String PLACEHOLDER = "{replica}";

  /** The settings of a link that have a meaning only at the side of its receivers. */
  private static final Set<String> OF_RECEIVERS =
      Set.of(
          PairLink.LISTEN,
          PairSide.RECEIVER_ADDRESSES,
          PairSide.LOCAL_RECEIVER_ADDRESSES,
          PairSide.RECEIVED_TOPIC);

  /** Returns the side that has the log. */
  public PairSide from() {
    return sidesWith(LOG_PATH).get(0);
  }

  /** Returns the side that has the copy. */
  public PairSide to() {
    return pair.other(from());
  }

  private List<PairSide> sidesWith(String key) {
    return pair.sides().stream()
        .filter(side -> !side.settings().getOrDefault(key, "").isBlank())
        .toList();
  }

  /** Returns a link with a new ID. */
  public PairLink newLink() {
    return PairLink.withNewId(pair, from(), to(), /* replace= */ false);
  }

  String name() {
    return pair.common().getOrDefault(NAME, from().name() + "-to-" + to().name()).strip();
  }

  /** Returns the path of the log at one side, and that of the copy at the other. */
  public String path(PairSide side) {
    return side.settings().get(side.equals(from()) ? LOG_PATH : COPY_PATH).strip();
  }

  /** Whether all replicas of a side use the same file. */
  public boolean sharesFile(PairSide side) {
    return !path(side).contains(PLACEHOLDER);
  }

  /** Whether an entry is a line, which is the default of a pair. */
  public boolean isText() {
    return pair.common().getOrDefault(FileConfig.FORMAT, "lines").strip().equals("lines");
  }

  /** Returns a text such as "1,000 lines". */
  public String count(long entries) {
    return String.format(Locale.ROOT, "%,d %s", entries, unit(entries == 1));
  }

  /** Returns a text such as "lines 1 to 1000", with numbers that other programs accept. */
  public String describe(long first, long last) {
    return unit(first == last) + " " + (first == last ? first : first + " to " + last);
  }

  private String unit(boolean isOne) {
    if (isText()) {
      return isOne ? "line" : "lines";
    }
    return isOne ? "entry" : "entries";
  }

  /** Returns the settings with which the reader or the writer finds the files of its side. */
  Map<String, String> settings(PairSide side) {
    return Map.of(
        RsmSettings.ID,
        pair.log(from()),
        FileConfig.PATH,
        path(side),
        FileConfig.FORMAT,
        "lines",
        RsmReplicas.SETTING,
        Integer.toString(side.replicas()));
  }

  /** Returns the mistakes in a file whose sides have not inherited any setting yet. */
  List<String> problems() {
    List<PairSide> logs = sidesWith(LOG_PATH);
    if (logs.size() != 1 || !sidesWith(COPY_PATH).equals(List.of(to()))) {
      return List.of("one side needs %s, and the other one %s".formatted(LOG_PATH, COPY_PATH));
    }
    List<String> problems = new ArrayList<>();
    if (!name().matches("[A-Za-z0-9_-]{1,200}")) {
      problems.add(NAME + ": it may have up to 200 letters, digits, '_' and '-'");
    }
    if (path(from()).equals(path(to()))
        && !Collections.disjoint(from().workers(), to().workers())) {
      problems.add("the log and the copy are the same file of the same workers");
    }
    for (PairSide side : pair.sides()) {
      addWrongReplicas(side, problems);
      side.settings().keySet().stream()
          .filter(key -> belongsToOtherSide(side, key))
          .map(key -> "%s.%s: set it for %s instead".formatted(side, key, pair.other(side)))
          .forEach(problems::add);
    }
    return problems;
  }

  private void addWrongReplicas(PairSide side, List<String> problems) {
    String key = RsmReplicas.SETTING;
    String replicas = side.settings().getOrDefault(key, pair.common().get(key));
    if (replicas == null && !sharesFile(side)) {
      problems.add("the path of %s has %s, so set %s".formatted(side, PLACEHOLDER, key));
    } else if (replicas != null && !replicas.strip().matches("[1-9]\\d{0,2}")) {
      problems.add("%s of %s: '%s' is not a number from 1 to 999".formatted(key, side, replicas));
    } else if (side.equals(to()) && sharesFile(side) && replicas != null) {
      if (!replicas.strip().equals("1")) {
        problems.add(
            "%s.%s: each replica needs a copy of its own. Add %s to the path, or set %1$s.%s=1"
                .formatted(side, COPY_PATH, PLACEHOLDER, key));
      }
    }
  }

  private boolean belongsToOtherSide(PairSide side, String key) {
    boolean hasLog = side.equals(from());
    if (OF_RECEIVERS.contains(key) || key.equals(PairSide.SENT_TOPIC)) {
      return hasLog == OF_RECEIVERS.contains(key);
    }
    List<ConnectorRole> roles =
        Stream.of(ConnectorRole.values())
            .filter(role -> PairKind.FILES.type(role).accepts(key))
            .toList();
    return !roles.isEmpty() && roles.stream().noneMatch(role -> role.isOnSendingSide() == hasLog);
  }
}
