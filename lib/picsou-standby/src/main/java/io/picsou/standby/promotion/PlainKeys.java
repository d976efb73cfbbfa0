package io.picsou.standby.promotion;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.replication.readiness.Storage;
import java.util.ArrayList;
import java.util.List;

/**
 * A summary of the plain keys in a standby's range: those to which a promotion attaches no lease.
 *
 * @param checksum covers the plain keys, except those that already have a lease in the standby,
 *     because they may expire
 * @param outdated the keys whose mod revision a client may have seen at the source. The list is
 *     truncated at {@link KeyRewriter#MAX_KEYS} + 1 keys, so that callers can detect an overflow
 * @param growth the estimated number of bytes by which the database grows if the outdated keys are
 *     written again
 * @param ownKeys how many keys were left out as the standby's own, or 0 if no client can have seen
 *     their mod revisions at the source
 * @param floor a revision that all mod revisions exceed
 * @param isCountable whether the checksum covers all keys, so that their number must not change
 */
record PlainKeys(
    Checksum checksum,
    List<Outdated> outdated,
    long growth,
    long ownKeys,
    long floor,
    boolean isCountable) {
  /** Stands for keys that were not read, because none of them is outdated. */
  static final PlainKeys UNREAD = new PlainKeys(Checksum.EMPTY, List.of(), 0, 0, 0, true);

  /** A key that has to be written again, with the size of its value. */
  record Outdated(ByteString key, int valueBytes) {}

  /**
   * Reads all plain keys.
   *
   * @param lastSeen the highest revision that a client may have seen at the source, or 0 to report
   *     no key as outdated
   * @param revision a revision that the standby has reached before the read
   */
  static PlainKeys read(Page.Reader reader, Standby standby, long lastSeen, long revision)
      throws InterruptedException {
    Checksum checksum = Checksum.EMPTY;
    List<Outdated> outdated = new ArrayList<>();
    long growth = 0;
    long ownKeys = 0;
    boolean hasOutdatedOwnKey = false;
    long allKeys = 0;
    long floor = revision;
    Page page;
    do {
      page = reader.next();
      allKeys += page.items().size();
      for (Page.Item item : page.items()) {
        floor = Math.min(floor, item.revision() - 1);
        if (standby.isOwnKey().test(item)) {
          ownKeys++;
          hasOutdatedOwnKey |= item.revision() <= lastSeen;
          continue;
        }
        if (!item.leased()) {
          checksum = checksum.plus(item.suffix(), item.value());
        }
        if (item.revision() <= lastSeen && outdated.size() <= KeyRewriter.MAX_KEYS) {
          outdated.add(new Outdated(item.suffix(), item.value().size()));
          growth += Storage.growth(1, (long) item.suffix().size() + item.value().size());
        }
      }
    } while (!page.last());
    int largestValueBytes = outdated.stream().mapToInt(Outdated::valueBytes).max().orElse(0);
    return new PlainKeys(
        checksum,
        outdated,
        growth + Storage.copies(growth, largestValueBytes),
        hasOutdatedOwnKey ? ownKeys : 0,
        floor,
        allKeys == checksum.keys());
  }
}
