package io.picsou.rsm.etcd.rounds;

import io.picsou.rsm.etcd.rounds.History.Revision;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Follows a target through its history: each of its states is one that the source had, overlaid by
 * what others wrote, and what others wrote stays. States of the source come in their order.
 */
final class TargetCheck {
  private static final int EXAMPLES = 5;

  private final History history;
  private final SourceStates source;
  private final ForeignWrites others = new ForeignWrites();
  private final Range range;
  private final Predicate<Revision> isWhole;
  private final Map<String, String> state;

  /** The keys that the target has in another way than the source had them. */
  private final Set<String> different = new TreeSet<>();

  private int next;
  private boolean pardoned;

  /**
   * Begins with what the histories say.
   *
   * @param isWhole whether a revision with a mark leaves no keys to copy
   */
  TargetCheck(History history, SourceStates source, Range range, Predicate<Revision> isWhole) {
    this.history = history;
    this.source = source;
    this.range = range;
    this.isWhole = isWhole;
    this.state = range.of(history.content());
    this.different.addAll(state.keySet());
    this.next = history.size();
  }

  ForeignWrites others() {
    return others;
  }

  SourceStates source() {
    return source;
  }

  /** The keys that others wrote, and that the source has in another way. */
  Set<String> disturbed() {
    return others.different(source, state);
  }

  /** The keys that are in the target now count as foreign keys. */
  void expectOthers() {
    state.keySet().forEach(key -> others.add(key, source.count()));
  }

  /** Until the target is up to date, it may show what the source never had. */
  void pardon() {
    pardoned = true;
  }

  /** Whether nothing is missing in the target. */
  boolean isUpToDate() {
    boolean equal = missing().isEmpty();
    pardoned &= !equal;
    return equal;
  }

  /**
   * Checks what is new.
   *
   * @param tag of the target's own clients
   * @param replaces whether their keys may be replaced
   */
  void check(String tag, boolean replaces) {
    while (next < history.size()) {
      Revision revision = history.get(next++);
      boolean marked = changesMark(revision);
      if (revision.restored()) {
        restart(revision);
      } else if (!marked && wroteAny(revision, tag)) {
        overlay(revision);
      } else {
        copy(revision, replaces);
        // What comes without a mark is a part of what follows, or a lease has ended.
        if (marked && !pardoned && isWhole.test(revision)) {
          findState(revision);
        }
      }
    }
  }

  private static boolean changesMark(Revision revision) {
    return revision.changes().keySet().stream().anyMatch(key -> key.startsWith(Range.MARKS));
  }

  private static boolean wroteAny(Revision revision, String tag) {
    return revision.changes().values().stream()
        .anyMatch(value -> value != null && value.startsWith(tag));
  }

  /** An operator has restored the target. What others wrote before the backup is still there. */
  private void restart(Revision revision) {
    Map<String, String> found = range.of(revision.changes());
    others.keys().removeIf(key -> !Objects.equals(found.get(key), state.get(key)));
    state.clear();
    state.putAll(found);
    source.rewind();
    different.clear();
    different.addAll(state.keySet());
  }

  private void overlay(Revision revision) {
    revision
        .changes()
        .forEach(
            (key, value) -> {
              if (range.carries(key)) {
                others.add(key, source.count());
                put(key, value);
              }
            });
  }

  private void copy(Revision revision, boolean replaces) {
    revision
        .changes()
        .forEach(
            (key, value) -> {
              if (!range.carries(key)) {
                require(key.startsWith(Range.MARKS), revision, "changes %s", key);
                return;
              }
              if (others.contain(key) && !Objects.equals(state.get(key), value)) {
                // A key that others deleted may come back.
                boolean allowed = replaces || !state.containsKey(key) || others.mayBeReplaced(key);
                require(allowed, revision, "replaces %s, which others wrote", key);
                others.forget(key);
              }
              put(key, value);
            });
  }

  private void put(String key, String value) {
    if (value == null) {
      state.remove(key);
    } else {
      state.put(key, value);
    }
    compare(key);
  }

  private void compare(String key) {
    if (Objects.equals(state.get(key), source.get(key))) {
      different.remove(key);
    } else {
      different.add(key);
    }
  }

  private void findState(Revision revision) {
    Set<String> least = new TreeSet<>(different);
    String nearest = source.toString();
    while (!others.containAll(different)) {
      Set<String> changed = source.advance();
      require(
          changed != null,
          revision,
          "is no state of the source: %s is nearest, but for %s",
          nearest,
          some(least));
      changed.stream().filter(range::carries).forEach(this::compare);
      if (different.size() < least.size()) {
        least = new TreeSet<>(different);
        nearest = source.toString();
      }
    }
  }

  private static String some(Set<String> keys) {
    return keys.stream().limit(EXAMPLES).toList() + " of " + keys.size() + " keys";
  }

  private static void require(boolean right, Revision revision, String what, Object... more) {
    if (!right) {
      Map<String, String> marks = new TreeMap<>(revision.changes());
      marks.keySet().removeIf(key -> !key.startsWith(Range.MARKS));
      throw new AssertionError(
          "revision %d of the target, with the marks %s, ".formatted(revision.number(), marks)
              + what.formatted(more));
    }
  }

  /** The copied keys that still differ from the source, but for those that others wrote. */
  Set<String> missing() {
    Map<String, String> wanted = source.newest();
    Set<String> keys = new TreeSet<>(wanted.keySet());
    keys.addAll(state.keySet());
    keys.removeIf(key -> others.contain(key) || Objects.equals(wanted.get(key), state.get(key)));
    return keys;
  }
}
