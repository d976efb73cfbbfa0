package io.picsou.connect.source;

import io.picsou.common.connect.ConnectorSettings;
import io.picsou.common.connect.OffsetLinkSetting;
import io.picsou.common.connect.RecordSettings;
import io.picsou.common.connect.RsmReplicas;
import io.picsou.common.connect.RsmSettings;
import io.picsou.common.connect.SettingsGroup;
import io.picsou.connect.source.records.OffsetChecksum;
import io.picsou.connect.source.records.OffsetFormat;
import io.picsou.log.digest.DigestService;
import io.picsou.log.rotation.ListingRecord;
import io.picsou.log.rotation.RotationFields;
import io.picsou.log.rotation.RotationSettings;
import io.picsou.rsm.file.FileConfig;
import java.util.Set;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;

/** Reads a log or a text file, follows it as it grows, and writes one record for each entry. */
public final class FileSourceConnector extends AbstractSourceConnector {
  /** The offset field that holds the byte position after the entry. */
  static final String POSITION = "position";

  /** The offset field that identifies the bytes before that position. */
  static final String CHECKSUM = "checksum";

  static final OffsetFormat OFFSETS =
      OffsetFormat.withFields(
              Set.of(
                  POSITION,
                  CHECKSUM,
                  "position_seq",
                  "end_position",
                  "end_checksum",
                  "first",
                  "inode",
                  "created",
                  "previous_inode",
                  "previous_size"),
              OffsetFormat::isNonNegativeInteger)
          .and(
              "fingerprint",
              value -> value instanceof String text && text.matches("x([0-9a-f]{2})*"))
          .and(OffsetChecksum.FIELD, OffsetChecksum::isValid)
          .and(OffsetLinkSetting.FIELD, String.class::isInstance)
          .and(RotationFields.LISTING, ListingRecord::isValid)
          .and("file", value -> value instanceof String name && name.matches("[^\\x00]+"))
          .and(
              "line",
              value ->
                  OffsetFormat.isNonNegativeInteger(value) && ((Number) value).longValue() > 0);

  static final ConnectorSettings SETTINGS =
      ConnectorSettings.of(
              RecordSettings.source(),
              RsmSettings.source(),
              RsmReplicas.source(),
              new SettingsGroup("Log file", FileConfig.readerSettings(), FileConfig::checkReader),
              new SettingsGroup("Offsets", OffsetLinkSetting.define(new ConfigDef())),
              DigestService.setting())
          .alsoValidating(
              new SettingsGroup(
                  "Rotation", FileConfig.readerSettings(), FileSourceConnector::checkPattern));

  /** Called by the worker. */
  public FileSourceConnector() {
    super(SETTINGS, FileSourceTask.class, OFFSETS);
  }

  private static void checkPattern(AbstractConfig config) {
    String replicas = config.originalsStrings().getOrDefault(RsmReplicas.SETTING, "1").trim();
    RotationSettings.checkPattern(
        config.getString(RotationSettings.PATTERN),
        config.getString(FileConfig.PATH),
        !replicas.equals("1"));
  }
}
