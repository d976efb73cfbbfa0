package io.picsou.common.connect;

import io.picsou.common.Setting;
import org.apache.kafka.common.config.ConfigDef;

/** The setting that ties a source's offsets to one link. */
public final class OffsetLinkSetting {
  public static final String NAME = "offsets.link.id";

  /** The field of an offset that holds its value. */
  public static final String FIELD = "link";

  private OffsetLinkSetting() {}

  public static ConfigDef define(ConfigDef def) {
    return Setting.inPlace(def, NAME, ConfigDef.Type.STRING, "")
        .importance(ConfigDef.Importance.LOW)
        .documentedAs(
            "Allows a new link to reuse the name of a connector without a reset of its offsets. Each offset records"
                + " this ID, and a task that finds another ID starts at the beginning of the log.");
  }
}
