package io.picsou.rsm.etcd.rounds;

import java.nio.file.Path;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A mirror or a log keeps a target equal to a source, while others write to the target, too. Each
 * state on the way is checked by {@link TargetCheck}.
 */
final class OneWayRound extends Round {
  /** How many times both are compared until a full cluster gets room. */
  private static final int ROOM_TICKS = 40;

  /** What a user has to do beside allowing it if a snapshot would undo what others wrote. */
  private static final Pattern DELETE = Pattern.compile("or delete key (\\S+) and set");

  /** What a user has to do before a snapshot if the link the other way has ended. */
  private static final Pattern ENDED = Pattern.compile("sink is gone, delete key (\\S+)\\. ");

  private final boolean log;
  private final Range range;
  private final boolean replaces;
  private Site source;
  private Site target;
  private Link link;
  private TargetCheck check;
  private int turns;
  private int ticks;

  OneWayRound(boolean log, long seed, Set<Trouble> allowed) {
    super(log ? "log" : "mirror", seed, allowed);
    this.log = log;
    this.range = new Range(random.nextInt(3) == 0 ? "" : Clients.KEYS);
    this.replaces = random.nextInt(4) == 0;
    tell("keys '%s'%s", range.prefix(), replaces ? ", replacing others" : "");
  }

  @Override
  void start(Path directory) {
    source = open("a", directory, Trouble.FULL_SOURCE);
    target = open("b", directory, Trouble.FULL_TARGET);
    tell("%d members to %d", source.cluster.size(), target.cluster.size());
    source.clients.write(50);
    connect(newLink());
    for (int i = random.nextInt(3) / 2; i >= 0; i--) {
      startLink();
    }
  }

  private Link newLink() {
    return log
        ? new LogLink("log" + turns, source, target, range)
        : new MirrorLink(source, target, range);
  }

  private void connect(Link next) {
    link = next;
    look();
    SourceStates states = new SourceStates(source.history, range);
    check = new TargetCheck(target.history, states, range, link::isWhole);
  }

  private void look() {
    target.look();
    source.look();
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
  void pardon() {
    check.pardon();
  }

  @Override
  boolean settled() {
    if (++ticks % ROOM_TICKS == 0) {
      makeRoom();
    }
    Throwable failure = link.failure();
    look();
    check.check(target.clients.tag(), link.replaces());
    if (failure != null) {
      allow(failure);
      return true;
    }
    return check.isUpToDate() && !link.isDisturbed(check);
  }

  private void makeRoom() {
    if (draws(Trouble.FULL_TARGET) || draws(Trouble.FULL_SOURCE)) {
      target.makeRoom();
      source.makeRoom();
    }
  }

  @Override
  String difference() {
    return "it lacks %s; others wrote %s; it says %s"
        .formatted(check.missing(), check.disturbed(), link.said());
  }

  /** The link has stopped because of what others wrote. Started again it stops again. */
  private void allow(Throwable failure) {
    Matcher ended = ENDED.matcher(String.valueOf(failure.getMessage()));
    if (ended.find()) {
      link.stopAll();
      source.forget(ended.group(1));
      startLink();
      settle();
      return;
    }
    requireReason(failure);
    link.stopAll();
    if (random.nextBoolean()) {
      tell("compacted before the restart");
      target.compact();
    }
    link.start(false);
    await("started again, it stops again", () -> link.failure() != null);
    requireReason(link.failure());
    Matcher advice = DELETE.matcher(link.failure().getMessage());
    link.stopAll();
    if (advice.find()) {
      target.forget(advice.group(1));
      check.pardon();
    }
    link.start(true);
    settle();
    link.stopAll();
    if (log) {
      check.others().release();
    } else {
      check.others().keys().clear();
    }
    startLink();
  }

  private void requireReason(Throwable failure) {
    look();
    check.check(target.clients.tag(), false);
    String message = String.valueOf(failure.getMessage());
    boolean mayStop = link.mayStop(check) && (!link.replaces() || DELETE.matcher(message).find());
    if (!mayStop || check.others().keys().stream().noneMatch(message::contains)) {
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
    exchange();
    source.clients.write(random.nextInt(60));
    if (log) {
      forgetMarks();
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
    look();
    String checkpoint = target.history.content().get(Range.MARKS + "mirror/" + range.prefix());
    if (checkpoint != null
        && checkpoint.contains(" copied=all ")
        && !checkpoint.endsWith(" partial")) {
      return true;
    }
    tell("the copy is incomplete");
    startLink();
    return false;
  }

  private void exchange() {
    link.stopAll();
    link.close();
    Site old = source;
    source = target;
    target = old;
    turns++;
    target.clients.rename(target.clients.tag().charAt(0) + "" + turns + ":");
  }

  private void forgetMarks() {
    source.forget(LogLink.MARKS);
    target.forget(LogLink.MARKS);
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
    exchange();
    if (random.nextBoolean()) {
      tell("marks are deleted");
      forgetMarks();
    }
    connect(old);
    check.expectOthers();
    // An old topic begins with old entries.
    check.pardon();
    source.clients.write(random.nextInt(60));
    startLink();
    settle();
  }

  @Override
  public void close() {
    Closing.all(link, source, target);
  }
}
