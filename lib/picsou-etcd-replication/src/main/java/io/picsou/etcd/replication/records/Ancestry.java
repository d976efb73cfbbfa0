package io.picsou.etcd.replication.records;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The promotions that the data of a key range descends from. Epochs cannot tell this, because
 * clusters that do not see each other use the same numbers. Immutable.
 *
 * @param untracked the last epoch whose promotion is not listed, because an older release made it
 *     or the list was full. It is 0 if all are listed
 * @param promotions the promotions, oldest first
 * @param discarded the promotions that an operator has given up, by ascending epoch
 */
public record Ancestry(long untracked, List<Promotion> promotions, List<Promotion> discarded) {
  /** The ancestry of a pair before its first promotion. */
  public static final Ancestry NONE = new Ancestry(0, List.of(), List.of());

  /** The length of each list. Forgetting a promotion only makes overwriting it need consent. */
  static final int LIMIT = 64;

  /**
   * One promotion.
   *
   * @param cluster the ID in the role record of the promoted cluster
   * @param random tells it from other promotions of that cluster in that epoch, which a restore
   *     from a backup makes possible. It is 0 if an older release has written the record
   */
  public record Promotion(long epoch, String cluster, long random) {
    /** IDs have 15 digits, so that one option can take either an epoch or an ID. */
    private static final long FIRST_ID = 100_000_000_000_000L;

    private static final Pattern FORMAT = Pattern.compile("([0-9]{1,19})/(.+)/([0-9]{1,19})");

    /** Returns a new promotion whose ID is derived from random text. */
    public static Promotion of(long epoch, String cluster, String nonce) {
      return new Promotion(epoch, cluster, toId(nonce));
    }

    private static long toId(String text) {
      long hash = 0;
      for (int i = 0; i < text.length(); i++) {
        hash = (hash + text.charAt(i)) * 0x9E3779B97F4A7C15L;
      }
      return FIRST_ID + Math.floorMod(hash, 9 * FIRST_ID);
    }

    /** Returns whether a value of {@code --discard-epoch} is an epoch, and not an ID. */
    public static boolean isEpoch(long number) {
      return number > 0 && number < FIRST_ID;
    }

    /** Returns the number that names this promotion and no other. */
    public long id() {
      return random == 0 ? toId(cluster + epoch) : random;
    }

    /** Returns whether both are one promotion, although an older release may have rewritten one. */
    public boolean isSameAs(Promotion other) {
      return epoch == other.epoch
          && cluster.equals(other.cluster)
          && (random == other.random || random == 0 || other.random == 0);
    }

    static Promotion parse(String text) {
      Matcher matcher = FORMAT.matcher(text);
      if (!matcher.matches()) {
        throw new IllegalArgumentException("'" + text + "' is not a promotion");
      }
      return new Promotion(
          Long.parseLong(matcher.group(1)), matcher.group(2), Long.parseLong(matcher.group(3)));
    }

    @Override
    public String toString() {
      return epoch + "/" + cluster + "/" + random;
    }
  }

  public Ancestry {
    promotions = List.copyOf(promotions);
    discarded = List.copyOf(discarded);
  }

  /** Returns the latest promotion, or null if none is listed. */
  public Promotion last() {
    return promotions.isEmpty() ? null : promotions.get(promotions.size() - 1);
  }

  /** Returns the ancestry before the latest promotion. */
  public Ancestry parent() {
    return new Ancestry(
        untracked, promotions.subList(0, Math.max(0, promotions.size() - 1)), discarded);
  }

  /** Returns the ancestry after a further promotion. */
  public Ancestry then(Promotion next) {
    List<Promotion> all = new ArrayList<>(promotions);
    all.add(next);
    long forgotten = all.size() > LIMIT ? all.remove(0).epoch() : 0;
    return new Ancestry(Math.max(untracked, forgotten), all, discarded);
  }

  /** Returns this ancestry with further discarded promotions. */
  public Ancestry discarding(List<Promotion> more) {
    List<Promotion> all =
        Stream.concat(discarded.stream(), more.stream())
            .distinct()
            .sorted(Comparator.comparingLong(Promotion::epoch))
            .toList();
    return new Ancestry(
        untracked, promotions, all.subList(Math.max(0, all.size() - LIMIT), all.size()));
  }

  public boolean includes(Promotion promotion) {
    return promotions.stream().anyMatch(promotion::isSameAs);
  }

  public boolean hasDiscarded(Promotion promotion) {
    return discarded.stream().anyMatch(promotion::isSameAs);
  }

  /** Returns false if the other has data from a promotion that this one has never heard of. */
  public boolean accountsFor(Ancestry other) {
    Promotion last = other.last();
    return last == null || last.epoch() <= untracked || includes(last) || hasDiscarded(last);
  }

  /** Returns whether consent to discard this epoch was given for another promotion. */
  public boolean hasSpentEpochOf(Promotion promotion) {
    return !hasDiscarded(promotion)
        && discarded.stream().anyMatch(each -> each.epoch() == promotion.epoch());
  }

  /** Returns the highest discarded epoch, which no later promotion may use, or 0. */
  public long lastDiscardedEpoch() {
    return discarded.stream().mapToLong(Promotion::epoch).max().orElse(0);
  }
}
