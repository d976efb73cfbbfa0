package io.picsou.testkit;

import java.io.File;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The class path and the options of a child JVM, which uses the same JDK as this process. */
public record Jvm(String classPath, List<String> options) {
  /** The options for a small heap and a quick start, where many JVMs share a machine. */
  public static final List<String> SMALL =
      List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

  /** Returns a JVM with all jars of a directory. */
  public static Jvm withJars(Path directory, List<String> options) {
    return new Jvm(directory + File.separator + "*", options);
  }

  /** Returns a JVM with the class path of this process. */
  public static Jvm withOwnClassPath(List<String> options) {
    return new Jvm(System.getProperty("java.class.path"), options);
  }

  /** Returns the jar or the directory that contains a class. */
  public static Path locationOf(Class<?> type) {
    try {
      return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (URISyntaxException e) {
      throw new IllegalStateException("the class path has a malformed entry", e);
    }
  }

  /** Returns the command line that runs a main class. */
  public List<String> command(String mainClass, List<String> arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(options);
    command.addAll(List.of("-cp", classPath, mainClass));
    command.addAll(arguments);
    return command;
  }
}
