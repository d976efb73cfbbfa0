package io.picsou.log.digest;

import io.picsou.common.connect.WorkerMessage;
import java.util.Collection;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * A question about the files of a connector. Each can be repeated.
 *
 * @param key that of the comparison's {@link PrefixHash}, which also identifies the comparison
 * @param replicas those that begin to read their files, unless they have. Others answer only if an
 *     earlier question has listed them, so that a task that has moved does not begin again
 * @param entries those after which the hashes are wanted
 * @param isLast whether the comparison has ended
 */
public record DigestRequest(
    String connector, long key, SortedSet<Long> replicas, SortedSet<Long> entries, boolean isLast) {

  static DigestRequest of(WorkerMessage message) {
    return new DigestRequest(
        message.text("connector"),
        message.number("key"),
        numbers(message, "replicas"),
        numbers(message, "entries"),
        Boolean.parseBoolean(message.text("last")));
  }

  private static SortedSet<Long> numbers(WorkerMessage message, String field) {
    return message.list(field).stream()
        .map(Long::valueOf)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  public WorkerMessage toMessage() {
    return WorkerMessage.of(
        Map.of(
            "connector", connector,
            "key", key,
            "replicas", join(replicas),
            "entries", join(entries),
            "last", isLast));
  }

  private static String join(Collection<Long> numbers) {
    return numbers.stream().map(String::valueOf).collect(Collectors.joining(","));
  }
}
