package io.picsou.connect.sink;

import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;

import io.picsou.common.Setting;
import io.picsou.common.connect.ConnectorSettings;
import io.picsou.common.connect.RecordSettings;
import io.picsou.common.connect.SettingsGroup;
import io.picsou.core.protocol.AckQuorum;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Side;
import io.picsou.core.strategy.Strategy;
import io.picsou.transport.endpoint.LinkConfig;
import java.time.Duration;
import java.util.Locale;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;

/**
 * The sending side of a link. Each sender transmits its share of the log in a topic, and commits
 * offsets only for entries that are QUACKed.
 */
public final class PicsouSinkConnector extends AbstractSinkConnector {
  static final String ACK_QUORUM = "picsou.ack.quorum";
  static final String ON_STALL = "picsou.on.stall";
  static final String STALL_TIMEOUT = "picsou.stall.timeout.ms";

  private static final String RETRY = "retry";
  private static final String FAIL = "fail";

  static final ConnectorSettings SETTINGS =
      ConnectorSettings.of(
          RecordSettings.sink(),
          new SettingsGroup("Link", LinkConfig.define(new ConfigDef()), PicsouSinkConnector::link),
          new SettingsGroup(
              "Quorum", defineQuorum(new ConfigDef()), PicsouSinkConnector::ackQuorum),
          new SettingsGroup("Supervision", defineSupervision(new ConfigDef())));

  /** Called by the worker. */
  public PicsouSinkConnector() {
    super(SETTINGS, PicsouSinkTask.class, PicsouSinkTasks.class);
  }

  private static ConfigDef defineQuorum(ConfigDef def) {
    return Setting.inPlace(def, ACK_QUORUM, ConfigDef.Type.STRING, "standard")
        .valid(ConfigDef.CaseInsensitiveValidString.in("standard", "one"))
        .documentedAs(
            "Which receivers must have an entry durably before the sender commits its"
                + " offset. standard: receivers with a stake of u + 1. one: any receiver,"
                + " so that the link continues while one is left. Use one only if all"
                + " receivers write to replicated topics that feed the same target.");
  }

  private static ConfigDef defineSupervision(ConfigDef def) {
    Setting.inPlace(def, ON_STALL, ConfigDef.Type.STRING, RETRY)
        .valid(ConfigDef.CaseInsensitiveValidString.in(RETRY, FAIL))
        .documentedAs(
            "What the task does while too few receivers acknowledge entries. retry: wait for"
                + " them and log warnings. fail: stop with an error after "
                + STALL_TIMEOUT
                + ".");
    return Setting.inPlace(def, STALL_TIMEOUT, ConfigDef.Type.LONG, 300_000L)
        .valid(atLeast(0))
        .documentedAs(
            "Time without progress after which the task fails, if "
                + ON_STALL
                + " is fail. 0 disables the timeout.");
  }

  @Override
  boolean isSingleReplica(AbstractConfig config) {
    return !link(config).isWholeSide();
  }

  /** Parses the link's settings from the point of view of the sending side. */
  static LinkConfig link(AbstractConfig config) {
    return new LinkConfig(config, Side.SENDING);
  }

  /** Returns the quorum, and refuses one receiver if its acknowledgment would prove nothing. */
  static AckQuorum ackQuorum(AbstractConfig config) {
    AckQuorum quorum = AckQuorum.valueOf(config.getString(ACK_QUORUM).toUpperCase(Locale.ROOT));
    if (quorum == AckQuorum.ONE) {
      // A validation passes only the settings of this rule's own group.
      LinkConfig link =
          link(new AbstractConfig(LinkConfig.define(new ConfigDef()), config.originals(), false));
      if (link.link().toleratesByzantine()
          || link.options().strategy() != Strategy.PICSOU
          || link.options().link().acks() != LinkOptions.Acks.DURABLE) {
        throw new ConfigException(
            ACK_QUORUM,
            config.getString(ACK_QUORUM),
            "needs picsou.strategy=PICSOU, picsou.acks=durable, picsou.sending.r=0 and"
                + " picsou.receiving.r=0");
      }
    }
    return quorum;
  }

  /** Returns the time without progress after which the task fails, or zero if it never does. */
  static Duration stallTimeout(AbstractConfig config) {
    return config.getString(ON_STALL).equalsIgnoreCase(FAIL)
        ? Duration.ofMillis(config.getLong(STALL_TIMEOUT))
        : Duration.ZERO;
  }
}
