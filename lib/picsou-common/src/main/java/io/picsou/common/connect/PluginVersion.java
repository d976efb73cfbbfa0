package io.picsou.common.connect;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/** The version of this build, as every plugin and the command report it. */
public final class PluginVersion {
  private static final int COMMIT_DIGITS = 12;
  private static final String BUILD = read();
  private static final String VERSION = BUILD.replaceFirst("\\+.*", "");

  private PluginVersion() {}

  /**
   * Returns the version, with the commit as build metadata, such as {@code 1.2.0+0123456789ab}. It
   * ends in {@code .dirty} if the sources had uncommitted changes. A build from outside a Git clone
   * has no metadata.
   */
  public static String build() {
    return BUILD;
  }

  /**
   * Returns the version that plugins report. It has no build metadata, because a worker compares
   * that too with {@code connector.plugin.version}.
   */
  public static String current() {
    return VERSION;
  }

  static String format(Properties build) {
    String version = build.getProperty("version");
    String commit = build.getProperty("commit", "");
    // Maven leaves its placeholder in the file if it finds no commit.
    if (!commit.matches("[0-9a-f]{40,}")) {
      return version;
    }
    boolean dirty = Boolean.parseBoolean(build.getProperty("dirty"));
    return version + "+" + commit.substring(0, COMMIT_DIGITS) + (dirty ? ".dirty" : "");
  }

  private static String read() {
    try (InputStream in = PluginVersion.class.getResourceAsStream("version.properties")) {
      Properties properties = new Properties();
      properties.load(in);
      return format(properties);
    } catch (IOException e) {
      throw new UncheckedIOException("version.properties is not readable in the plugin's jar", e);
    }
  }
}
