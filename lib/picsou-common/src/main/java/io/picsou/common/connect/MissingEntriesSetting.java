package io.picsou.common.connect;

import io.picsou.common.Setting;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;

/**
 * The setting that decides whether a sink task waits or fails if its partition lacks the next
 * entry. Its name has none of Picsou's prefixes, so plugins of 1.9.0 ignore it instead of refusing
 * it.
 */
public final class MissingEntriesSetting {
  public static final String NAME = "on.missing.entries";
  public static final String WAIT = "wait";

  private static final String FAIL = "fail";
  private static final String AUTO = "auto";

  private MissingEntriesSetting() {}

  static ConfigDef define(ConfigDef def) {
    return Setting.inPlace(def, NAME, ConfigDef.Type.STRING, AUTO)
        .valid(ConfigDef.ValidString.in(AUTO, FAIL, WAIT))
        .importance(ConfigDef.Importance.LOW)
        .documentedAs(
            "What a task does if its partition has lost the next entry, and no replica supplies it."
                + " The command picsou connect sets wait, because it reports the stall."
                + " The value auto means fail, except in an etcd pair that the command has started"
                + " without this setting.");
  }

  /**
   * Returns whether a task with these settings waits.
   *
   * @param hasManagedLinkId whether its link's ID has the form by which the command, up to 1.9.0,
   *     has asked for that
   */
  public static boolean waits(Map<String, String> settings, boolean hasManagedLinkId) {
    String value = settings.getOrDefault(NAME, AUTO).strip();
    return value.equals(AUTO) ? hasManagedLinkId : value.equals(WAIT);
  }
}
