package io.picsou.core.vouch;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.entry.Frame;
import io.picsou.core.gc.EntryStore;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Side;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Compares the entries that a receiver holds with what others vouch for (docs/protocol.md, section
 * 4). What senders, or peers, with an honest one among them say alike is true. So nothing is hashed
 * for a liar, and a run that differs from it has a forged entry. Not thread-safe.
 */
public final class VouchTally {
  /** How much one replica may vouch for at a time; what is beyond is asked for later. */
  static final int MAX_CLAIMS = 1 << 13;

  /** Takes runs that have a forged entry, both ends included; it may be one that was dropped. */
  @FunctionalInterface
  public interface ForgeryListener {
    void onForged(long first, long last);
  }

  /** A digest of some entries, and the replicas that vouch for it. */
  private record Claim(Message.Run vouched, BitSet voters) {}

  /** The entries from one on. */
  private static final class Run {
    final long first;

    /** Claims about entries that the receiver has not found to be right yet. */
    final List<Claim> claims = new ArrayList<>(1);

    /** By its last entry: each part that enough others know, and that was not found here. */
    final TreeMap<Long, Message.Run> agreed = new TreeMap<>();

    /** The digest of the entries here that are as others know them; null if none are. */
    RunDigest verified;

    Run(long first) {
      this.first = first;
    }

    long verifiedUpTo() {
      return verified == null ? first - 1 : verified.next() - 1;
    }

    /** The claims about the entries from the first one up to this one. */
    List<Claim> claims(long last) {
      return claims.stream().filter(each -> each.vouched.last() == last).toList();
    }
  }

  private final int senders;
  private final Cluster sending;
  private final Cluster receiving;
  private final EntryStore store;
  private final ForgeryListener listener;
  private final TreeMap<Long, Run> runs = new TreeMap<>();

  /** By voter, senders first: how many claims are kept. */
  private final int[] claims;

  private long upTo;

  /**
   * @param upTo everything up to here needs nobody to vouch for it
   */
  public VouchTally(Link link, EntryStore store, long upTo, ForgeryListener listener) {
    this.sending = link.sending();
    this.receiving = link.receiving();
    this.senders = sending.size();
    this.store = store;
    this.listener = listener;
    this.claims = new int[senders + receiving.size()];
    this.upTo = upTo;
  }

  /** Enough others vouch for everything up to here. */
  public long upTo() {
    return upTo;
  }

  /** Everything up to here needs nobody to vouch for it any more. */
  public void advanceTo(long sequence) {
    if (sequence > upTo) {
      upTo = sequence;
      advance();
    }
  }

  /** Somebody vouches for entries. */
  public void onVouch(Peer peer, Message.Vouch vouch) {
    int voter = peer.side() == Side.SENDING ? peer.replica() : senders + peer.replica();
    for (Message.Run vouched : vouch.runs()) {
      boolean possible = vouched.last() - vouched.first() < VouchBuilder.MAX_RUN_ENTRIES;
      if (possible && vouched.last() > upTo && claims[voter] < MAX_CLAIMS) {
        onClaim(voter, vouched);
      }
    }
  }

  private void onClaim(int voter, Message.Run vouched) {
    Run run = runs.computeIfAbsent(vouched.first(), Run::new);
    List<Claim> claimed = run.claims(vouched.last());
    boolean isOld = vouched.last() <= run.verifiedUpTo() || run.agreed.containsKey(vouched.last());
    if (isOld || claimed.stream().anyMatch(each -> each.voters.get(voter))) {
      return;
    }
    Claim claim =
        claimed.stream()
            .filter(each -> Arrays.equals(each.vouched.digest(), vouched.digest()))
            .findFirst()
            .orElseGet(() -> new Claim(vouched, new BitSet()));
    if (claim.voters.isEmpty()) {
      run.claims.add(claim);
    }
    claim.voters.set(voter);
    claims[voter]++;
    if (isEnough(claim.voters)) {
      run.agreed.put(vouched.last(), vouched);
      check(run);
    }
  }

  private boolean isEnough(BitSet voters) {
    return sending.stakeOf(voters::get) >= requiredSenderStake()
        || receiving.stakeOf(id -> voters.get(senders + id)) >= requiredPeerStake();
  }

  private long requiredSenderStake() {
    return sending.honestStake();
  }

  private long requiredPeerStake() {
    return receiving.honestStake();
  }

  /** Whether a sender vouches for an entry, but not enough others do. */
  public boolean isUnconfirmedVoucher(int sender, long sequence) {
    return sequence > upTo
        && runsCovering(sequence).stream()
            .flatMap(run -> run.claims.stream())
            .anyMatch(each -> each.vouched.last() >= sequence && each.voters.get(sender));
  }

  /** Whether an entry is here as enough others know it. */
  public boolean isVerified(long sequence) {
    return sequence <= upTo
        || runsCovering(sequence).stream().anyMatch(run -> run.verifiedUpTo() >= sequence);
  }

  /** The runs that may have an entry. */
  private Collection<Run> runsCovering(long sequence) {
    return runs.subMap(sequence - VouchBuilder.MAX_RUN_ENTRIES, false, sequence, true).values();
  }

  /** Entries have arrived. */
  public void onStored(Frame part) {
    long from = part.first() - VouchBuilder.MAX_RUN_ENTRIES;
    for (Run run : List.copyOf(runs.subMap(from, false, part.last(), true).values())) {
      if (run.agreed.ceilingKey(part.first()) != null) {
        check(run);
      }
    }
  }

  /** Entries are gone; both ends included. Those that come in their place may be others. */
  public void onDropped(long first, long last) {
    long from = first - VouchBuilder.MAX_RUN_ENTRIES;
    for (Run run : runs.subMap(from, false, last, true).values()) {
      run.verified = run.verifiedUpTo() >= first ? null : run.verified;
    }
  }

  /** Compares the known parts of a run with what is here as soon as they are complete. */
  private void check(Run run) {
    long before = run.verifiedUpTo();
    for (Message.Run next = nextCompletePart(run); next != null; next = nextCompletePart(run)) {
      RunDigest digest = run.verified == null ? new RunDigest(run.first) : run.verified.copy();
      if (!add(digest, next.last())) {
        break;
      }
      if (!Arrays.equals(digest.value(), next.digest())) {
        listener.onForged(Math.max(run.verifiedUpTo(), upTo) + 1, next.last());
        break;
      }
      run.verified = digest;
    }
    if (run.verifiedUpTo() > before) {
      forget(run, run.verifiedUpTo());
      advance();
    }
  }

  /** The next known part, if all of it is here. */
  private Message.Run nextCompletePart(Run run) {
    Map.Entry<Long, Message.Run> next = run.agreed.higherEntry(run.verifiedUpTo());
    boolean here = next != null && store.nextMissing(run.verifiedUpTo() + 1) > next.getKey();
    return here ? next.getValue() : null;
  }

  /** Adds the entries up to one; false if some were delivered, and are not retained. */
  private boolean add(RunDigest digest, long last) {
    store.parts(digest.next(), last, Long.MAX_VALUE).forEach(digest::add);
    return digest.next() > last;
  }

  /** Forgets the claims about entries up to one at most. */
  private void forget(Run run, long last) {
    run.claims.stream()
        .filter(each -> each.vouched.last() <= last)
        .flatMapToInt(each -> each.voters.stream())
        .forEach(voter -> claims[voter]--);
    run.claims.removeIf(each -> each.vouched.last() <= last);
  }

  private void advance() {
    for (long next = verifiedEndFrom(upTo + 1); next > upTo; next = verifiedEndFrom(upTo + 1)) {
      upTo = next;
    }
    // A run may go on behind its known part, so it is kept until it cannot.
    while (!runs.isEmpty() && runs.firstKey() + VouchBuilder.MAX_RUN_ENTRIES <= upTo + 1) {
      forget(runs.pollFirstEntry().getValue(), Long.MAX_VALUE);
    }
  }

  /** The end of what is right from an entry on, or less than it. */
  private long verifiedEndFrom(long sequence) {
    long end = 0;
    for (Run run : runsCovering(sequence)) {
      end = Math.max(end, run.verifiedUpTo());
    }
    return end;
  }
}
