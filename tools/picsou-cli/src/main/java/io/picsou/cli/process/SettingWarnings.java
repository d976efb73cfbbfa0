package io.picsou.cli.process;

import io.picsou.runner.TextFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Finds lines of a properties file that are valid, but probably do not mean what they seem to. */
public final class SettingWarnings {
  private static final Pattern PREFIX_SETTING = Pattern.compile("(.*[.-])?prefix(es)?");

  private record Mistake(String name, Pattern pattern) {}

  private static final List<Mistake> MISTAKES =
      List.of(
          new Mistake("quotes", Pattern.compile("(^|,)\\s*[\"'\\p{Pi}]|[\"'\\p{Pf}]\\s*(,|$)")),
          new Mistake("a comment", Pattern.compile("\\s(#|//\\s)|^#\\s")),
          new Mistake(
              "a no-break or invisible space",
              Pattern.compile("[\\xA0\\x{2007}\\x{200B}\\x{202F}\\x{FEFF}]")));

  private SettingWarnings() {}

  /** Prints the warnings for a file that the command has read. A pipe cannot be read again. */
  public static void print(Path file, PrintWriter err) {
    String text = Files.isRegularFile(file) ? TextFile.read(file) : "";
    if (!TextFile.isJson(file, text)) {
      find(text).forEach(each -> err.println("warning: " + file + ": " + each));
      err.flush();
    }
  }

  /** The warnings have no values, which may be passwords. */
  static Set<String> find(String text) {
    Set<String> warnings = new TreeSet<>();
    Properties settings =
        new Properties() {
          @Override
          public synchronized Object put(Object key, Object value) {
            Object earlier = super.put(key, value);
            if (earlier != null && !earlier.equals(value)) {
              warnings.add(key + " is set more than once, and only its last value counts.");
            }
            return earlier;
          }
        };
    try {
      settings.load(new StringReader(text));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    for (String key : settings.stringPropertyNames()) {
      for (Mistake mistake : MISTAKES) {
        if (PREFIX_SETTING.matcher(key).matches()
            && mistake.pattern().matcher(settings.getProperty(key)).find()) {
          warnings.add(
              "%s has %s, which Picsou reads as part of the prefix."
                  .formatted(key, mistake.name()));
        }
      }
    }
    return warnings;
  }
}
