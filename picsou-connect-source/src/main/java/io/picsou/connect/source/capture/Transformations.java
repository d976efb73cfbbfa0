package io.picsou.connect.source.capture;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * The transformations of a connector. Their settings can be long or secret, so offsets have only
 * checksums.
 */
record Transformations(WorkerSettings worker) {
  static final String SETTING = "transforms";

  /**
   * The classes that are known to change a key, a value, a topic or a partition. By convention,
   * those that change one part of a record end in its name.
   */
  private static final Pattern REWRITING =
      Pattern.compile(".*(Key|Value|Router|Routing|ExtractNewRecordState|DebeziumTransform)");

  /** Returns the checksum of all their settings, which is empty without transformations. */
  String checksum() {
    return checksumWithout(List.of());
  }

  /** Returns a checksum of only those that rewrite records, whatever their aliases are. */
  String effect() {
    StringBuilder text = new StringBuilder();
    for (String alias : aliases()) {
      if (rewrites(alias)) {
        for (String prefix : List.of(prefix(alias), predicatePrefix(alias))) {
          names()
              .filter(name -> name.startsWith(prefix) && !name.equals(prefix + "predicate"))
              .forEach(name ->
                  text.append(name.substring(prefix.length()) + "=" + worker.text(name) + "\n"));
          text.append('\n');
        }
      }
    }
    return text.isEmpty() ? "" : crc(text.toString());
  }

  /**
   * Returns whether the transformations of an earlier checksum rewrote records as these do.
   *
   * @param effects the recorded effect of each checksum. 1.2.0 recorded none, so its checksum is
   *     compared with these transformations before harmless ones were added
   */
  boolean actLike(String earlier, Map<String, String> effects) {
    if (effects.containsKey(earlier)) {
      return effects.get(earlier).equals(effect());
    }
    List<String> harmless = aliases().stream().filter(alias -> !rewrites(alias)).toList();
    return earlier.equals(checksumWithout(harmless))
        || harmless.stream().anyMatch(alias -> earlier.equals(checksumWithout(List.of(alias))));
  }

  private boolean rewrites(String alias) {
    String type = worker.text(prefix(alias) + "type");
    boolean copiesToHeader =
        type.contains("HeaderFrom") && worker.text(prefix(alias) + "operation").equals("copy");
    return REWRITING.matcher(type).matches() && !copiesToHeader;
  }

  /** Offsets store this checksum, so its definition must not change. */
  private String checksumWithout(List<String> omitted) {
    List<String> kept = aliases().stream().filter(alias -> !omitted.contains(alias)).toList();
    Set<String> unused = new HashSet<>();
    omitted.forEach(alias -> unused.addAll(List.of(prefix(alias), predicatePrefix(alias))));
    kept.forEach(alias -> unused.remove(predicatePrefix(alias)));
    StringBuilder text = new StringBuilder(String.join(",", kept));
    names()
        .filter(name -> unused.stream().noneMatch(name::startsWith))
        .forEach(name -> text.append("\n" + name + "=" + worker.text(name)));
    return kept.isEmpty() ? "" : "checksum:" + crc(text.toString());
  }

  private List<String> aliases() {
    return worker.hasTransformations()
        ? List.of(worker.text(SETTING).replace(" ", "").split(",", -1))
        : List.of();
  }

  private Stream<String> names() {
    return worker.config().originals().keySet().stream()
        .filter(name -> name.startsWith("transforms.") || name.startsWith("predicates."))
        .filter(name -> !name.endsWith(".plugin.version"))
        .sorted();
  }

  private static String prefix(String alias) {
    return "transforms." + alias.strip() + ".";
  }

  private String predicatePrefix(String alias) {
    return "predicates." + worker.text(prefix(alias) + "predicate") + ".";
  }

  private static String crc(String text) {
    CRC32C checksum = new CRC32C();
    checksum.update(text.getBytes(UTF_8));
    return HexFormat.of().toHexDigits((int) checksum.getValue());
  }
}
