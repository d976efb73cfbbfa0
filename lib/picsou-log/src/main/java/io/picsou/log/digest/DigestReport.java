package io.picsou.log.digest;

import io.picsou.common.connect.WorkerMessage;
import io.picsou.log.digest.LogIndex.Extent;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The state of one replica's file in a comparison. Immutable.
 *
 * @param written the last entry that the task had read from a log, or made durable in a copy
 * @param extent null until the file has been read
 * @param hashes the {@link PrefixHash} after each entry of the last answered question
 * @param error why the file cannot be compared, or an empty string
 */
public record DigestReport(
    int replica,
    long bytesRead,
    long bytes,
    long written,
    Extent extent,
    Map<Long, Long> hashes,
    String error) {

  /** Reads what {@link #toMessage} has returned. */
  public static DigestReport of(WorkerMessage message) {
    Extent extent =
        message.text("first").isEmpty()
            ? null
            : new Extent(
                message.number("first"), message.number("last"), message.number("unfinished"));
    return new DigestReport(
        Math.toIntExact(message.number("replica")),
        message.number("read"),
        message.number("bytes"),
        message.number("written"),
        extent,
        message.fields().keySet().stream()
            .filter(key -> key.matches("\\d+"))
            .collect(Collectors.toMap(Long::valueOf, message::number)),
        message.text("error"));
  }

  WorkerMessage toMessage() {
    Map<String, Object> fields =
        new HashMap<>(
            Map.of(
                "replica", replica,
                "read", bytesRead,
                "bytes", bytes,
                "written", written,
                "error", error));
    if (extent != null) {
      fields.putAll(
          Map.of(
              "first", extent.first(),
              "last", extent.last(),
              "unfinished", extent.unfinishedBytes()));
    }
    hashes.forEach((entry, hash) -> fields.put(entry.toString(), hash));
    return WorkerMessage.of(fields);
  }
}
