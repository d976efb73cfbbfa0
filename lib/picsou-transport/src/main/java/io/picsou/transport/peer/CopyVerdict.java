package io.picsou.transport.peer;

import io.picsou.core.vouch.RunningChecksum;
import io.picsou.transport.Wire;

/**
 * A sender's answer to the end of a copy.
 *
 * @param difference the first entry of the copy's tail that differs from the log, or 0
 * @param checksum that of the log at the end of the copy, or null if the sender has none
 * @param abstains whether the log no longer has the entries from which that checksum follows. The
 *     checksum is then that of a later entry
 */
record CopyVerdict(long difference, RunningChecksum checksum, boolean abstains) {
  /** The verdict of a sender that finds no difference, and has no checksums. */
  static final CopyVerdict APPROVAL = new CopyVerdict(0, null, false);

  static CopyVerdict of(Wire.CopyVerdict wire) {
    return new CopyVerdict(
        wire.getDifference(),
        wire.hasChecksum() ? checksum(wire.getChecksum()) : null,
        wire.getAbstains());
  }

  Wire.CopyVerdict toWire() {
    Wire.CopyVerdict.Builder wire =
        Wire.CopyVerdict.newBuilder().setDifference(difference).setAbstains(abstains);
    return (checksum == null ? wire : wire.setChecksum(toWire(checksum))).build();
  }

  static RunningChecksum checksum(Wire.RunningChecksum wire) {
    return new RunningChecksum(wire.getOrigin(), wire.getLast(), wire.getValue());
  }

  static Wire.RunningChecksum toWire(RunningChecksum checksum) {
    return Wire.RunningChecksum.newBuilder()
        .setOrigin(checksum.origin())
        .setLast(checksum.last())
        .setValue(checksum.value())
        .build();
  }

  /** Returns where the log differs from a copy, such as "in entry 7", or null. */
  String objectionTo(RunningChecksum copy) {
    if (difference > 0) {
      return "in entry " + difference;
    }
    return checksum != null && checksum.contradicts(copy) ? copy.describeDifference() : null;
  }
}
