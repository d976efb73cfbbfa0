package io.picsou.standby.pair.check;

import io.picsou.standby.pair.model.Pair;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.PairSide;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Links from a to b, with three members at each side. */
final class Links {
  private Links() {}

  /**
   * Returns the link of a pair file with these further lines, which spaces separate. The last value
   * of a setting counts.
   */
  static PairLink with(String lines) {
    List<PairSide> sides = List.of(side("a", lines), side("b", lines));
    return new PairLink(
        new Pair("pair", sides, section(lines, "(?![ab]\\.)")),
        sides.get(0),
        sides.get(1),
        "a-to-b-20260131-235959-3fa2c1",
        0,
        0,
        false);
  }

  private static PairSide side(String name, String lines) {
    String addresses = "%s.workers=%1$s %1$s.etcd.endpoints=%1$s:1,%1$s:2,%1$s:3 ".formatted(name);
    return new PairSide(name, section(addresses + lines, name + "\\."));
  }

  private static Map<String, String> section(String lines, String prefix) {
    return Pattern.compile("(?:^| )" + prefix + "([^ =]+)=(\\S*)")
        .matcher(lines)
        .results()
        .collect(
            Collectors.toMap(line -> line.group(1), line -> line.group(2), (first, last) -> last));
  }
}
