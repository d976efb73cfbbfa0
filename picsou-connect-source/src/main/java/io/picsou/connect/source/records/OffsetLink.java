package io.picsou.connect.source.records;

import io.picsou.common.connect.OffsetLinkSetting;
import io.picsou.etcd.replication.records.LinkId;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.config.AbstractConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the {@link OffsetLinkSetting}. Connect keeps offsets under a connector's name, even after
 * its deletion.
 */
public record OffsetLink(LinkId link) {
  private static final Logger LOG = LoggerFactory.getLogger(OffsetLink.class);

  /** The link is unknown for a connector without the setting. */
  public static OffsetLink of(AbstractConfig config) {
    return new OffsetLink(
        new LinkId(Objects.toString(config.values().get(OffsetLinkSetting.NAME), "")));
  }

  /** Returns the stored offset, or the beginning of the log if it belongs to another link. */
  public Map<String, Object> resumeFrom(Map<String, Object> stored) {
    if (OffsetFormat.sequence(stored) == 0
        || link.ownsOffsetOf(stored.get(OffsetLinkSetting.FIELD))) {
      return stored;
    }
    LOG.info(
        "Link {} starts at the beginning of its log, because the offset {} belongs to another link",
        link.text(),
        stored);
    return OffsetFormat.offset(0);
  }

  Map<String, ?> addTo(Map<String, ?> offset) {
    if (!link.isKnown()) {
      return offset;
    }
    Map<String, Object> tied = new HashMap<>(offset);
    tied.put(OffsetLinkSetting.FIELD, link.text());
    return tied;
  }
}
