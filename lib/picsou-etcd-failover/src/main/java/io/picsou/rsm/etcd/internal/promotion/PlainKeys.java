package io.picsou.rsm.etcd.internal.promotion;

import com.google.protobuf.ByteString;
import io.picsou.rsm.etcd.keys.Page;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A summary of the plain keys in a standby's range: those to which a promotion attaches no lease.
 *
 * @param checksum covers the plain keys, except those that already have a lease in the standby,
 *     because they may expire
 * @param outdated the keys whose mod revision a client may have seen at the source. The list is
 *     truncated at {@link KeyRewriter#MAX_KEYS} + 1 keys, so that callers can detect an overflow
 * @param growth the estimated number of bytes by which the database grows if the outdated keys are
 *     written again
 * @param ownKeys how many keys were left out as the standby's own
 */
record PlainKeys(Checksum checksum, List<Outdated> outdated, long growth, long ownKeys) {
  /** A key that has to be written again, with the size of its value. */
  record Outdated(ByteString key, int valueBytes) {}

  /** Returns an empty index for {@link #read}. Its digests are a hash and the size of the value. */
  static KeyIndex newIndex(Standby standby) {
    return new KeyIndex(
        standby.config(),
        standby.scope(),
        0,
        key -> true,
        (key, value) ->
            ByteString.copyFrom(
                ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                    .putLong(Checksum.hash(key, value))
                    .putInt(value.size())
                    .flip()));
  }

  /**
   * Reads all keys of the range.
   *
   * @param reader a reader of a {@link #newIndex}
   * @param leased the keys to which the promotion attaches a lease, which are skipped
   * @param lastSeen the highest revision that a client may have seen at the source, or 0 to report
   *     no key as outdated
   */
  static PlainKeys read(Page.Reader reader, Standby standby, Set<ByteString> leased, long lastSeen)
      throws InterruptedException {

    Checksum checksum = Checksum.EMPTY;
    List<Outdated> outdated = new ArrayList<>();
    long growth = 0;
    long ownKeys = 0;
    Page page;
    do {
      page = reader.next();
      for (Page.Item item : page.items()) {
        if (leased.contains(item.suffix())) {
          continue;
        }
        if (standby.isOwnKey().test(item)) {
          ownKeys++;
          continue;
        }
        ByteBuffer digest = item.value().asReadOnlyByteBuffer();
        long hash = digest.getLong();
        int valueBytes = digest.getInt();
        if (!item.leased()) {
          checksum = checksum.plus(hash);
        }
        if (item.revision() <= lastSeen && outdated.size() <= KeyRewriter.MAX_KEYS) {
          outdated.add(new Outdated(item.suffix(), valueBytes));
          growth += Storage.growth(1, (long) item.suffix().size() + valueBytes);
        }
      }
    } while (!page.last());
    int largestValueBytes = outdated.stream().mapToInt(Outdated::valueBytes).max().orElse(0);
    return new PlainKeys(
        checksum, outdated, growth + Storage.copies(growth, largestValueBytes), ownKeys);
  }
}
