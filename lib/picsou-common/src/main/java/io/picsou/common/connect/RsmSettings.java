package io.picsou.common.connect;

import io.picsou.common.Setting;
import org.apache.kafka.common.config.ConfigDef;

/** Settings that connectors to a replicated state machine (RSM) share. */
public final class RsmSettings {
  public static final String ID = "rsm.id";

  private RsmSettings() {}

  /** The id of the RSM whose log is read. */
  public static SettingsGroup source() {
    return new SettingsGroup(
        "Replicated state machine",
        Setting.fixed(new ConfigDef(), ID, ConfigDef.Type.STRING, ConfigDef.NO_DEFAULT_VALUE)
            .valid(new ConfigDef.NonEmptyString())
            .documentedAs(
                "Name of the log. It must be the same for all replicas of the cluster. With a"
                    + " new name, a source starts again from the first entry."));
  }

  /** The id of the RSM whose log is applied. */
  public static SettingsGroup sink() {
    return new SettingsGroup(
        "Replicated state machine",
        Setting.fixed(new ConfigDef(), ID, ConfigDef.Type.STRING, "")
            .documentedAs(
                "Name of the log to apply. Records of other logs are rejected. If empty, the"
                    + " name is taken from the first record."));
  }
}
