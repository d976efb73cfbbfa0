package io.picsou.standby.rounds;

import java.nio.file.Path;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A mirror or a log keeps a target equal to a source, while other clients also write to the target.
 * {@link TargetCheck} verifies every intermediate state.
 */
final class OneWayRound extends Round {
  /** A full cluster gets free space after this many comparisons. */
  private static final int FREE_SPACE_TICKS = 40;

  /** Matches the advice in the error for a snapshot that would undo foreign writes. */
  private static final Pattern DELETE = Pattern.compile("or delete key (\\S+) and set");

  /**
   * Matches the advice in the error for a snapshot that the checkpoint of a former reverse link
   * prevents.
   */
  private static final Pattern ENDED = Pattern.compile("sink is gone, delete key (\\S+)\\. ");

  /** What replicates the keys. */
  enum Kind {
    MIRROR,
    LOG,
    LOG_WITH_PROOF
  }

  private final Kind kind;
  private final boolean log;
  private final Range range;
  private final boolean replaces;
  private Site source;
  private Site target;
  private Link link;
  private TargetCheck check;
  private int directionChanges;
  private int ticks;

  OneWayRound(Kind kind, long seed, Set<Fault> allowed) {
    super(kind.name(), seed, allowed);
    this.kind = kind;
    this.log = kind != Kind.MIRROR;
    this.range = new Range(random.nextInt(3) == 0 ? "" : Clients.KEYS);
    this.replaces = random.nextInt(4) == 0;
    describe("keys '%s'%s", range.prefix(), replaces ? ", replacing foreign keys" : "");
  }

  @Override
  void start(Path directory) {
    source = open("a", directory, Fault.FULL_SOURCE);
    target = open("b", directory, Fault.FULL_TARGET);
    describe("%d members to %d", source.cluster.size(), target.cluster.size());
    source.clients.write(50);
    connect(newLink());
    for (int i = random.nextInt(3) / 2; i >= 0; i--) {
      startLink();
    }
  }

  private Link newLink() {
    return log
        ? new LogLink("log" + directionChanges, source, target, range, kind == Kind.LOG_WITH_PROOF)
        : new MirrorLink(source, target, range);
  }

  private void connect(Link next) {
    link = next;
    recordHistories();
    SourceStates states = new SourceStates(source.history, range);
    check = new TargetCheck(target.history, states, range, link::isCopyComplete);
  }

  private void recordHistories() {
    target.recordHistory();
    source.recordHistory();
  }

  @Override
  Site source() {
    return source;
  }

  @Override
  Site target() {
    return target;
  }

  @Override
  Link link() {
    return link;
  }

  @Override
  void startLink() {
    link.start(replaces);
  }

  @Override
  void allowUnknownStates() {
    check.allowUnknownStates();
  }

  @Override
  boolean settled() {
    if (++ticks % FREE_SPACE_TICKS == 0) {
      freeSpace();
    }
    Throwable failure = link.failure();
    recordHistories();
    check.check(target.clients.tag(), link.replaces());
    if (failure != null) {
      recoverFrom(failure);
      return true;
    }
    return check.isUpToDate() && !link.hasConflict(check);
  }

  private void freeSpace() {
    if (includes(Fault.FULL_TARGET) || includes(Fault.FULL_SOURCE)) {
      target.freeSpace();
      source.freeSpace();
    }
  }

  @Override
  String difference() {
    return "the target lacks %s; foreign writes: %s; messages: %s"
        .formatted(check.missing(), check.conflictingKeys(), link.messages());
  }

  /**
   * Handles a link that has stopped because of foreign writes. It must stop again after a restart,
   * and recover once it may overwrite them.
   */
  private void recoverFrom(Throwable failure) {
    Matcher ended = ENDED.matcher(String.valueOf(failure.getMessage()));
    if (ended.find()) {
      link.stopAll();
      source.deletePrefix(ended.group(1));
      startLink();
      settle();
      return;
    }
    requireValidReason(failure);
    link.stopAll();
    if (random.nextBoolean()) {
      describe("compacted before the restart");
      target.compact();
    }
    link.start(false);
    await("started again, it stops again", () -> link.failure() != null);
    requireValidReason(link.failure());
    Matcher advice = DELETE.matcher(link.failure().getMessage());
    link.stopAll();
    if (advice.find()) {
      target.deletePrefix(advice.group(1));
      check.allowUnknownStates();
    }
    link.start(true);
    settle();
    link.stopAll();
    if (log) {
      check.foreignWrites().release();
    } else {
      check.foreignWrites().keys().clear();
    }
    startLink();
  }

  private void requireValidReason(Throwable failure) {
    recordHistories();
    check.check(target.clients.tag(), false);
    String message = String.valueOf(failure.getMessage());
    boolean mayStop = link.mayStop(check) && (!link.replaces() || DELETE.matcher(message).find());
    if (!mayStop || check.foreignWrites().keys().stream().noneMatch(message::contains)) {
      throw new AssertionError("it has stopped: " + failure, failure);
    }
  }

  /**
   * Clients write to the target after a fail-over, and that is copied back to the source. From now
   * on the target is the source.
   */
  @Override
  void changeDirection() {
    if (!log && !stopWithCompleteCopy()) {
      return;
    }
    swapSites();
    source.clients.write(random.nextInt(60));
    if (log) {
      deleteCheckpoints();
    }
    connect(newLink());
    link.start(true);
    settle();
    link.stopAll();
    startLink();
  }

  /** A mirror refuses to reverse an incomplete copy. Returns false if it was started again. */
  private boolean stopWithCompleteCopy() {
    settle();
    link.stopAll();
    recordHistories();
    String checkpoint =
        target.history.content().get(Range.RESERVED_PREFIX + "mirror/" + range.prefix());
    if (checkpoint != null
        && checkpoint.contains(" copied=all ")
        && !checkpoint.endsWith(" partial")) {
      return true;
    }
    describe("the copy is incomplete");
    startLink();
    return false;
  }

  private void swapSites() {
    link.stopAll();
    link.close();
    Site old = source;
    source = target;
    target = old;
    directionChanges++;
    target.clients.setTag(target.clients.tag().charAt(0) + "" + directionChanges + ":");
  }

  private void deleteCheckpoints() {
    source.deletePrefix(LogLink.APPLIED_PREFIX);
    target.deletePrefix(LogLink.APPLIED_PREFIX);
    source.compact();
  }

  @Override
  void changeDirectionAndBack() {
    if (!log) {
      // FailoverRoundsIT restarts a forgotten mirror after a change of direction.
      super.changeDirectionAndBack();
      return;
    }
    settle();
    Link old = link;
    changeDirection();
    swapSites();
    if (random.nextBoolean()) {
      describe("checkpoints are deleted");
      deleteCheckpoints();
    }
    connect(old);
    check.treatExistingKeysAsForeign();
    // An old topic begins with old entries.
    check.allowUnknownStates();
    source.clients.write(random.nextInt(60));
    startLink();
    settle();
  }

  @Override
  public void close() {
    Closing.all(link, source, target);
  }
}
