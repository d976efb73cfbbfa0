package io.picsou.core.vouch;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.entry.Frame;
import io.picsou.core.gc.EntryStore;
import io.picsou.core.protocol.Dispute;
import io.picsou.core.protocol.DisputeKind;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Side;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Counts the digests that other replicas vouch with, and verifies a receiver's entries against them
 * (docs/protocol.md, section 4).
 *
 * <p>A digest is agreed once senders with a stake of r + 1, or peers with a stake of r + 1, have
 * sent it. Entries are hashed only against agreed digests, so a Byzantine replica cannot cause any
 * hashing on its own. A run that differs from an agreed digest contains a forged entry. The votes
 * of {@link OutvotedSenders} do not count. Not thread-safe.
 */
public final class VouchTally {
  /**
   * The maximum number of pending claims per replica. Further claims are ignored, and requested
   * again later. Claims about older entries get as much room again, because those about new entries
   * stay pending while a receiver catches up.
   */
  static final int MAX_CLAIMS = 1 << 13;

  /**
   * Receives inclusive ranges that contain a forged entry. That entry may have been dropped
   * already.
   */
  @FunctionalInterface
  public interface ForgeryListener {
    void onForged(long first, long last);
  }

  /** Receives senders whose logs differ from the agreed one, at or shortly after an entry. */
  @FunctionalInterface
  public interface DissentListener {
    void onDissent(int sender, long sequence);
  }

  /**
   * A digest of some entries, and the replicas that vouch for it.
   *
   * @param currentSenders the senders among the voters that have not reconnected since they voted
   */
  private record Claim(Message.Run vouched, BitSet voters, BitSet currentSenders) {}

  /**
   * The state of all digests that start at the same entry. A run can grow, so they may end at
   * different entries.
   */
  private static final class Run {
    final long first;

    /** The claims about entries that are not verified yet. */
    final List<Claim> claims = new ArrayList<>(1);

    /** The agreed digests with the votes that have decided them, keyed by their last entry. */
    final TreeMap<Long, Claim> agreed = new TreeMap<>();

    /** The digest of the verified prefix of this run, or null if there is none. */
    RunDigest verified;

    Run(long first) {
      this.first = first;
    }

    long verifiedUpTo() {
      return verified == null ? first - 1 : verified.next() - 1;
    }

    /** Returns the claims that end at the given entry. */
    List<Claim> claims(long last) {
      return claims.stream().filter(each -> each.vouched.last() == last).toList();
    }
  }

  private final int senders;
  private final Cluster sending;
  private final Cluster receiving;
  private final EntryStore store;
  private final ForgeryListener listener;
  private final OutvotedSenders outvoted;
  private final DissentDetector dissent;
  private final ShiftCheck shifts = new ShiftCheck();
  private final TreeMap<Long, Run> runs = new TreeMap<>();

  /** The runs whose agreed digests have changed. They are verified when the votes are counted. */
  private final ArrayDeque<Run> unchecked = new ArrayDeque<>();

  /** The number of pending claims of each replica: first the senders, then the receivers. */
  private final int[] claims;

  /** The end of each replica's highest claim. */
  private final long[] highestClaims;

  private long upTo;

  /**
   * @param upTo entries up to this one need no vouchers
   */
  public VouchTally(
      Link link,
      EntryStore store,
      long upTo,
      ForgeryListener listener,
      DissentListener dissenters) {
    this.sending = link.sending();
    this.receiving = link.receiving();
    this.senders = sending.size();
    this.store = store;
    this.listener = listener;
    this.outvoted = new OutvotedSenders(sending);
    this.dissent = new DissentDetector(sending, outvoted, dissenters);
    this.claims = new int[senders + receiving.size()];
    this.highestClaims = new long[claims.length];
    this.upTo = upTo;
  }

  /** Returns the sequence number up to which all entries are verified. */
  public long upTo() {
    return upTo;
  }

  /** Treats all entries up to this one as verified, because they were delivered or skipped. */
  public void advanceTo(long sequence) {
    if (sequence > upTo) {
      upTo = sequence;
      advance();
    }
  }

  /** Counts the digests in a message. */
  public void onVouch(Peer peer, Message.Vouch vouch) {
    int voter = peer.side() == Side.SENDING ? peer.replica() : senders + peer.replica();
    for (Message.Run vouched : vouch.runs()) {
      if (voter < senders) {
        dissent.check(voter, vouched);
        if (shifts.isPassedBy(voter, vouched) && !isContested()) {
          outvoted.onConfirmed(voter, shifts.lastVerified());
        }
        recount();
      }
      boolean possible = vouched.last() - vouched.first() < VouchBuilder.MAX_RUN_ENTRIES;
      int limit = vouched.last() < highestClaims[voter] ? 2 * MAX_CLAIMS : MAX_CLAIMS;
      if (possible && vouched.last() > upTo && claims[voter] < limit) {
        highestClaims[voter] = Math.max(highestClaims[voter], vouched.last());
        onClaim(voter, vouched);
      }
    }
  }

  private void onClaim(int voter, Message.Run vouched) {
    Run run = runs.computeIfAbsent(vouched.first(), Run::new);
    List<Claim> claimed = run.claims(vouched.last());
    boolean isOld = vouched.last() <= run.verifiedUpTo() || run.agreed.containsKey(vouched.last());
    if (isOld) {
      return;
    }
    Claim earlier = claimed.stream().filter(each -> each.voters.get(voter)).findAny().orElse(null);
    if (earlier != null) {
      if (voter >= senders || earlier.currentSenders.get(voter)) {
        return;
      }
      withdraw(voter, earlier, run);
    }
    Claim claim =
        claimed.stream()
            .filter(each -> Arrays.equals(each.vouched.digest(), vouched.digest()))
            .findFirst()
            .orElseGet(() -> new Claim(vouched, new BitSet(), new BitSet()));
    if (claim.voters.isEmpty()) {
      run.claims.add(claim);
    }
    claim.voters.set(voter);
    claim.currentSenders.set(voter, voter < senders);
    claims[voter]++;
    if (isEnough(claim)) {
      agree(run, claim);
      recount();
    }
  }

  private void agree(Run run, Claim claim) {
    run.agreed.put(claim.vouched.last(), claim);
    unchecked.add(run);
    dissent.onAgreed(claim.vouched);
    for (Claim each : run.claims(claim.vouched.last())) {
      for (int id : each.voters.stream().filter(voter -> voter < senders).toArray()) {
        if (each.currentSenders.get(id)) {
          dissent.check(id, each.vouched);
        } else if (!each.equals(claim)) {
          // That is no evidence against its present log, but nothing shows a repair either.
          outvoted.onContradicted(id, claim.vouched);
        }
      }
    }
  }

  /**
   * Counts the votes for undelivered entries again if a sender has lost or regained its vote. Votes
   * arrive in any order, so a later run may have been agreed before an earlier one has outvoted one
   * of its vouchers. Entries are verified only afterwards.
   */
  private void recount() {
    countChangedVotes();
    for (Run run = unchecked.poll(); run != null; run = unchecked.poll()) {
      check(run);
    }
  }

  private void countChangedVotes() {
    for (int sender = outvoted.pollChanged(); sender >= 0; sender = outvoted.pollChanged()) {
      for (Run run : runs.values()) {
        withdrawStaleVotes(sender, run);
        revoke(run);
        for (Claim claim : List.copyOf(run.claims)) {
          long last = claim.vouched.last();
          if (last > upTo && !run.agreed.containsKey(last) && isEnough(claim)) {
            agree(run, claim);
          }
        }
      }
    }
  }

  /** A sender that regains its vote must not revive the votes of its unrepaired log. */
  private void withdrawStaleVotes(int sender, Run run) {
    for (Claim claim : List.copyOf(run.claims)) {
      if (claim.voters.get(sender) && !claim.currentSenders.get(sender)) {
        withdraw(sender, claim, run);
      }
    }
  }

  /** Turns the agreed digests that now lack votes into claims again. */
  private void revoke(Run run) {
    for (Claim claim : List.copyOf(run.agreed.tailMap(upTo, false).values())) {
      if (!isEnough(claim)) {
        run.agreed.remove(claim.vouched.last());
        dissent.onRevoked(claim.vouched);
        if (run.verifiedUpTo() >= claim.vouched.last()) {
          run.verified = null;
          unchecked.add(run);
        }
        if (!claim.voters.isEmpty() && !run.claims.contains(claim)) {
          run.claims.add(claim);
          claim.voters.stream().forEach(voter -> claims[voter]++);
        }
      }
    }
  }

  private void withdraw(int voter, Claim claim, Run run) {
    claim.voters.clear(voter);
    claims[voter]--;
    run.claims.removeIf(each -> each.voters.isEmpty());
  }

  /**
   * Records that a sender has reconnected, so its log may have been repaired. Its pending votes
   * still count, but they no longer show that its log differs, and it may replace them.
   */
  public void onReconnected(int sender) {
    for (Run run : runs.values()) {
      run.claims.forEach(each -> each.currentSenders.clear(sender));
      run.agreed.values().forEach(each -> each.currentSenders.clear(sender));
    }
    outvoted.onReconnected(sender);
    shifts.onReconnected(sender);
  }

  /**
   * Forgets all votes for unverified entries, but not which senders were outvoted.
   *
   * @param verified entries up to this one need no vouchers
   */
  public void startOver(long verified) {
    for (Run run : runs.values()) {
      run.agreed.tailMap(verified, false).values().forEach(each -> dissent.onRevoked(each.vouched));
    }
    runs.clear();
    Arrays.fill(claims, 0);
    Arrays.fill(highestClaims, 0);
    upTo = verified;
  }

  private boolean isEnough(Claim claim) {
    BitSet voters = claim.voters;
    long last = claim.vouched.last();
    return sending.stakeOf(id -> voters.get(id) && outvoted.counts(id, last))
            >= requiredSenderStake()
        || receiving.stakeOf(id -> voters.get(senders + id)) >= requiredPeerStake();
  }

  private long requiredSenderStake() {
    return sending.honestStake();
  }

  private long requiredPeerStake() {
    return receiving.honestStake();
  }

  /** Returns whether a sender vouches for an entry, but too few others do. */
  public boolean isUnconfirmedVoucher(int sender, long sequence) {
    return sequence > upTo
        && runsCovering(sequence).stream()
            .flatMap(run -> run.claims.stream())
            .anyMatch(each -> each.vouched.last() >= sequence && each.voters.get(sender));
  }

  /** Returns the senders that agree on other entries than were agreed before, or null. */
  public Dispute replacement() {
    return dissent.replacement();
  }

  /**
   * Returns the senders that contradict each other about the next entry alone, or that would decide
   * it if one of them had not been outvoted. Otherwise it returns null.
   */
  public Dispute dispute() {
    long next = upTo + 1;
    Run run = runs.get(next);
    if (run == null || run.agreed.containsKey(next)) {
      return null;
    }
    List<BitSet> camps =
        run.claims(next).stream()
            .map(Claim::currentSenders)
            .filter(voters -> !voters.isEmpty())
            .toList();
    List<Integer> ids = camps.stream().flatMapToInt(BitSet::stream).sorted().boxed().toList();
    List<Integer> ignored = ids.stream().filter(id -> !outvoted.counts(id, next)).toList();
    return camps.size() < 2 && sending.stakeOf(ids::contains) < requiredSenderStake()
        ? null
        : new Dispute(next, ids, ignored, DisputeKind.ENTRY);
  }

  /** Returns the verified entries by whose digests an outvoted sender can regain its vote. */
  public List<Long> questionsFor(int sender) {
    return shifts.lastVerified() == upTo && !isContested() ? shifts.questions(sender) : List.of();
  }

  /** A regained vote may replace a missing sender, but must not decide between two others. */
  private boolean isContested() {
    Run run = runs.get(upTo + 1);
    return run != null
        && run.claims(upTo + 1).stream().filter(each -> !each.currentSenders.isEmpty()).count() > 1;
  }

  /** Returns whether the stored entry matches an agreed digest. */
  public boolean isVerified(long sequence) {
    return sequence <= upTo
        || runsCovering(sequence).stream().anyMatch(run -> run.verifiedUpTo() >= sequence);
  }

  /** Returns the runs that may contain an entry. */
  private Collection<Run> runsCovering(long sequence) {
    return runs.subMap(sequence - VouchBuilder.MAX_RUN_ENTRIES, false, sequence, true).values();
  }

  /** Verifies the runs that newly stored entries may have completed. */
  public void onStored(Frame part) {
    long from = part.first() - VouchBuilder.MAX_RUN_ENTRIES;
    for (Run run : List.copyOf(runs.subMap(from, false, part.last(), true).values())) {
      if (run.agreed.ceilingKey(part.first()) != null) {
        check(run);
      }
    }
    recount();
  }

  /**
   * Resets the verification of runs that overlap a dropped inclusive range, because its replacement
   * may differ.
   */
  public void onDropped(long first, long last) {
    long from = first - VouchBuilder.MAX_RUN_ENTRIES;
    for (Run run : runs.subMap(from, false, last, true).values()) {
      if (run.verifiedUpTo() >= first) {
        run.verified = null;
      }
    }
  }

  /** Verifies a run against each of its agreed digests for which all entries have arrived. */
  private void check(Run run) {
    long before = run.verifiedUpTo();
    for (Message.Run next = nextCompletePart(run); next != null; next = nextCompletePart(run)) {
      RunDigest digest = run.verified == null ? new RunDigest(run.first) : run.verified.copy();
      Map<Long, Message.Run> prefixes = addClaimedPrefixes(digest, run, next.last());
      if (!add(digest, next.last())) {
        break;
      }
      if (!Arrays.equals(digest.value(), next.digest())) {
        if (next.last() > upTo) {
          listener.onForged(Math.max(run.verifiedUpTo(), upTo) + 1, next.last());
        }
        break;
      }
      run.verified = digest;
      compare(run, prefixes);
    }
    if (run.verifiedUpTo() > before) {
      forget(run, run.verifiedUpTo());
      countChangedVotes();
      advance();
    }
  }

  /**
   * Adds entries to a digest, and returns its value at the end of each sender's claim before {@code
   * last}. The claims of a shifted log may never end where an agreed digest does.
   */
  private Map<Long, Message.Run> addClaimedPrefixes(RunDigest digest, Run run, long last) {
    Map<Long, Message.Run> prefixes = new TreeMap<>();
    if (run.first > upTo + 1) {
      return prefixes; // An earlier run may still revoke the agreement on this one.
    }
    long[] ends =
        run.claims.stream()
            .filter(each -> !each.currentSenders.isEmpty())
            .mapToLong(each -> each.vouched.last())
            .filter(end -> end >= digest.next() && end < last)
            .sorted()
            .distinct()
            .toArray();
    for (long end : ends) {
      if (!add(digest, end)) {
        break;
      }
      prefixes.put(end, new Message.Run(run.first, end, digest.value()));
    }
    return prefixes;
  }

  /** Compares the senders' claims with the digests of verified prefixes of their run. */
  private void compare(Run run, Map<Long, Message.Run> prefixes) {
    for (Message.Run verified : prefixes.values()) {
      dissent.onAgreed(verified);
      for (Claim claim : run.claims(verified.last())) {
        claim.currentSenders.stream().forEach(sender -> dissent.check(sender, claim.vouched));
      }
    }
  }

  /**
   * Returns the next agreed digest of a run if all its entries have arrived, and otherwise null.
   */
  private Message.Run nextCompletePart(Run run) {
    Map.Entry<Long, Claim> next = run.agreed.higherEntry(run.verifiedUpTo());
    boolean here = next != null && store.nextMissing(run.verifiedUpTo() + 1) > next.getKey();
    return here ? next.getValue().vouched : null;
  }

  /**
   * Adds the entries up to {@code last} to a digest. Returns false if some were delivered and are
   * no longer retained.
   */
  private boolean add(RunDigest digest, long last) {
    store.parts(digest.next(), last, Long.MAX_VALUE).forEach(digest::add);
    return digest.next() > last;
  }

  /** Removes the claims of a run that end at or before {@code last}. */
  private void forget(Run run, long last) {
    run.claims.stream()
        .filter(each -> each.vouched.last() <= last)
        .flatMapToInt(each -> each.voters.stream())
        .forEach(voter -> claims[voter]--);
    run.claims.removeIf(each -> each.vouched.last() <= last);
  }

  private void advance() {
    for (long next = verifiedEndFrom(upTo + 1); next > upTo; next = verifiedEndFrom(upTo + 1)) {
      store
          .parts(Math.max(upTo, next - ShiftCheck.ENTRIES) + 1, next, Long.MAX_VALUE)
          .forEach(shifts::onVerified);
      upTo = next;
    }
    // A run can grow past its last agreed digest, so it is kept until its maximum length is
    // verified.
    while (!runs.isEmpty() && runs.firstKey() + VouchBuilder.MAX_RUN_ENTRIES <= upTo + 1) {
      forget(runs.pollFirstEntry().getValue(), Long.MAX_VALUE);
    }
  }

  /**
   * Returns the end of the verified entries that include this one. The result is lower than the
   * argument if the entry is not verified.
   */
  private long verifiedEndFrom(long sequence) {
    long end = 0;
    for (Run run : runsCovering(sequence)) {
      end = Math.max(end, run.verifiedUpTo());
    }
    return end;
  }
}
