package io.picsou.connect.source;

import io.picsou.common.connect.ConnectorSettings;
import io.picsou.common.connect.MetricsReport;
import io.picsou.common.connect.OffsetLinkSetting;
import io.picsou.common.connect.PathReport;
import io.picsou.common.connect.RecordSettings;
import io.picsou.common.connect.ReplicaTasks;
import io.picsou.common.connect.SettingsGroup;
import io.picsou.connect.source.records.OffsetChecksum;
import io.picsou.connect.source.records.OffsetFormat;
import io.picsou.connect.source.records.OffsetTail;
import io.picsou.core.protocol.Side;
import io.picsou.transport.endpoint.LinkConfig;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;

/**
 * The receiving side of a link. Each task is one receiver, and writes the sending cluster's log to
 * its topic partition in order.
 */
public final class PicsouSourceConnector extends AbstractSourceConnector {
  static final OffsetFormat OFFSETS =
      new OffsetFormat(Map.of(OffsetLinkSetting.FIELD, String.class::isInstance))
          .and(OffsetTail.FIELD, OffsetTail::isValid)
          .and(OffsetChecksum.FIELD, OffsetChecksum::isValid);

  static final ConnectorSettings SETTINGS =
      ConnectorSettings.of(
          RecordSettings.source(),
          new SettingsGroup(
              "Link", LinkConfig.define(new ConfigDef()), PicsouSourceConnector::check),
          new SettingsGroup("Offsets", OffsetLinkSetting.define(new ConfigDef())),
          new SettingsGroup("Status", PathReport.define(new ConfigDef())),
          MetricsReport.setting());

  /** Called by the worker. */
  public PicsouSourceConnector() {
    super(SETTINGS, PicsouSourceTask.class, OFFSETS);
  }

  private static void check(AbstractConfig config) {
    ReplicaTasks.requireEnough(config, "picsou.receiving.replicas", replicasOf(config));
  }

  private static int replicasOf(AbstractConfig config) {
    LinkConfig link = link(config);
    return link.isWholeSide() ? link.link().receiving().size() : 1;
  }

  @Override
  int replicas(AbstractConfig config) {
    return replicasOf(config);
  }

  /** Parses the link's settings from the point of view of the receiving side. */
  static LinkConfig link(AbstractConfig config) {
    return new LinkConfig(config, Side.RECEIVING);
  }
}
