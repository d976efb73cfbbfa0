package io.picsou.connect.source;

import io.picsou.connect.source.capture.CaptureConfig;
import io.picsou.connect.source.capture.CaptureOffset;
import io.picsou.connect.source.capture.PrefixList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.errors.ConnectException;

/**
 * Captures the changes of an etcd cluster as one record per key, in Debezium's envelope. It runs
 * one task, and writes nothing to etcd.
 */
public final class EtcdCdcSourceConnector extends AbstractSourceConnector {
  /** Called by the worker. */
  public EtcdCdcSourceConnector() {
    super(CaptureConfig.SETTINGS, EtcdCdcSourceTask.class, EtcdCdcSourceConnector::checkOffset);
  }

  private static void checkOffset(
      Map<String, String> config, Map<String, ?> partition, Map<String, ?> offset) {
    if (PrefixList.PARTITION.equals(partition)) {
      PrefixList.parse(offset);
      PrefixList.parseSettings(offset);
      return;
    }
    List<Map<String, String>> used =
        CaptureConfig.of(config).prefixes().stream().map(CaptureOffset::partition).toList();
    if (!used.contains(partition)) {
      throw new ConnectException(
          "Source partition %s is not one of this connector's: %s.".formatted(partition, used));
    }
    CaptureOffset.parse(offset);
  }
}
