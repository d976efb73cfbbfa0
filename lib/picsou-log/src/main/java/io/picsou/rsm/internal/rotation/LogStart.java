package io.picsou.rsm.internal.rotation;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Where a log without an offset begins: at the oldest file from which no evidence is missing up to
 * the newest one.
 *
 * @param reason why the files before that index are left out, if there are any
 */
record LogStart(int index, String reason) {
  static LogStart of(RotationOrder order) throws IOException {
    Set<NamingScheme> begun = new HashSet<>();
    int reached = -1;
    LogStart start = new LogStart(0, "");
    boolean isForeignLog = isForeignLog(order);
    for (int index = 0; index <= order.last(); index++) {
      ListedFile file = order.get(index);
      if (order.isExtra(index) && !isForeignLog) {
        if (start.index == index) {
          start = new LogStart(index + 1, file + " is a backup, or belongs to another log");
        }
        continue;
      }
      Optional<NamingScheme> entered = order.scheme(index).filter(begun::add);
      if (order.gapBefore(index).isPresent()) {
        start = new LogStart(index, order.gapBefore(index).get());
      } else if (entered.isPresent()
          && reached < index
          && start.index < index
          && !isAdjacent(order.get(index - 1).name(), file.name())) {
        String reason = "The names do not show whether %s directly follows %s";
        start = new LogStart(index, reason.formatted(file, order.get(index - 1)));
      }
      if (entered.isPresent()) {
        List<ListedFile> members = entered.get().members();
        reached = Math.max(reached, order.indexOf(members.get(members.size() - 1)));
      }
      if (file.isCompressed() && file.size() == 0) {
        start = new LogStart(index + 1, file + " has lost its content");
      } else if (file.isCompressed() && !file.toString().endsWith(".gz")) {
        start = new LogStart(index + 1, file + " is compressed in another format than gzip");
      }
    }
    int last = order.last();
    if (start.index == last - 1
        && new Backups(order.listing).mayBeBackup(order.get(last - 1), order.get(last))) {
      return new LogStart(last, order.get(last - 1) + " is a backup of it");
    }
    return start;
  }

  /** Returns whether no file has a name that the settings predict, not even the current one. */
  static boolean isForeignLog(RotationOrder order) {
    return order.files().stream().allMatch(each -> each.isRotated() && each.name().isForeign());
  }

  private static boolean isAdjacent(RotatedName placedByTime, RotatedName member) {
    return placedByTime.isTemporary()
        || (placedByTime.shape().equals(member.shape())
            && placedByTime.lastNumber() == member.lastNumber() + 1);
  }
}
