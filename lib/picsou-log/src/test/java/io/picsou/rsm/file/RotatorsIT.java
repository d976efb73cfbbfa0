package io.picsou.rsm.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.core.ContextBase;
import ch.qos.logback.core.encoder.EchoEncoder;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeAndTimeBasedRollingPolicy;
import ch.qos.logback.core.util.FileSize;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.log.FileOffset;
import io.picsou.log.rotation.RotationSettings;
import io.picsou.testkit.InstalledProgram;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.config.ConfigurationSource;
import org.apache.logging.log4j.core.config.xml.XmlConfiguration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Follows logs that the real logrotate, Logback and Log4j 2 rotate, with the names, patterns and
 * settings of the manual's table. The source starts on a used directory, runs, and is killed.
 * {@code picsou.rotations} scales the longest test.
 */
class RotatorsIT {
  private static final Path CHECKOUT = Path.of("../..");
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** This many lines fill a file of the Java libraries. */
  private static final int LINES_PER_FILE = 40;

  private static final int ROTATIONS = Integer.getInteger("picsou.rotations", 3_000);

  private static final String FILE_SIZE = "4000";

  @TempDir Path directory;
  private final List<String> written = new ArrayList<>();
  private final List<String> read = new ArrayList<>();
  private FileOffset offset = FileOffset.after(0);
  private Map<String, ?> fields = Map.of();
  private RotationFollower source;

  /** A program that writes the log. */
  private interface Application extends AutoCloseable {
    void log(String line) throws Exception;

    @Override
    default void close() {}
  }

  /** The quoted texts in a row of the manual's table. */
  private record Row(List<String> needs, String pattern, String names, List<String> allowed) {
    static Row of(String rotator) throws IOException {
      List<List<String>> columns =
          Files.readAllLines(CHECKOUT.resolve("docs/connectors/rotation.md")).stream()
              .filter(line -> line.matches("\\| " + Pattern.quote(rotator) + " [|(].*"))
              .flatMap(line -> Arrays.stream(line.split("\\|", -1)))
              .map(column ->
                  Pattern.compile("`([^`]*)`")
                      .matcher(column)
                      .results()
                      .map(text -> text.group(1))
                      .toList())
              .toList();
      List<String> allowed =
          columns.get(5).stream().flatMap(Pattern.compile(",")::splitAsStream).toList();
      return new Row(columns.get(2), columns.get(3).get(0), columns.get(4).get(0), allowed);
    }

    Row withNames(String other) {
      return new Row(needs, pattern, other, allowed);
    }

    String filePattern() {
      return needs.get(0);
    }

    String strategy() {
      return needs.size() > 1 ? needs.get(1) : "";
    }
  }

  @AfterEach
  void stop() {
    source.close();
  }

  private Path log() {
    return directory.resolve("app.log");
  }

  private void start(Row row) {
    RotationSettings settings =
        new RotationSettings(log(), directory.resolve(row.pattern()), row.names(), row.allowed());
    // The source's waits are ten times shorter, which only makes its races more likely.
    source =
        new RotationFollower(settings, offset, fields, Disk.LOCAL, () -> 10 * System.nanoTime());
  }

  private static String line(int number) {
    return String.format(Locale.ROOT, "%099d", number);
  }

  private void writeLine(Application application) throws Exception {
    written.add(line(written.size() + 1));
    application.log(line(written.size()));
  }

  private void write(Application application, int files) throws Exception {
    for (int count = 0; count < files * LINES_PER_FILE; count++) {
      writeLine(application);
      if (source != null && count % 10 == 0) {
        readOnce(Duration.ZERO);
      }
    }
  }

  private void readOnce(Duration timeout) throws InterruptedException {
    Frame frame = source.read(2_000, timeout);
    if (frame != null) {
      frame.entries().forEach(entry -> read.add(new String(entry.payload(), UTF_8)));
      offset = source.offsetAfter(frame.last());
      fields = source.offsetFields();
    }
  }

  private void readAll() throws InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (read.size() < written.size() && System.nanoTime() - deadline < 0) {
      readOnce(Duration.ofMillis(100));
    }
    assertThat(read).isEqualTo(written);
  }

  private void follow(Application application, Row row) throws Exception {
    write(application, 3);
    start(row);
    readAll();
    for (int round = 0; round < 3; round++) {
      FileOffset committed = offset;
      Map<String, ?> committedFields = fields;
      write(application, 2);
      readAll();
      source.close();
      write(application, 2);
      offset = committed;
      fields = committedFields;
      read.subList((int) committed.sequence(), read.size()).clear();
      start(row);
      readAll();
    }
    assertThat(directory).isDirectoryContaining("glob:**.gz");
  }

  @Test
  void logback() throws Exception {
    Row row = Row.of("Logback and Spring Boot");
    try (Application application = logback(row)) {
      follow(application, row);
    }
  }

  private Application logback(Row row) {
    ContextBase context = new ContextBase();
    RollingFileAppender<String> appender = new RollingFileAppender<>();
    appender.setContext(context);
    appender.setFile(log().toString());
    appender.setEncoder(new EchoEncoder<>());
    SizeAndTimeBasedRollingPolicy<String> policy = new SizeAndTimeBasedRollingPolicy<>();
    policy.setContext(context);
    policy.setParent(appender);
    policy.setFileNamePattern(directory + "/" + row.filePattern());
    policy.setMaxFileSize(FileSize.valueOf(FILE_SIZE));
    // There is no maxHistory. The cleanups of rapid rotations would share a calendar that is not
    // thread-safe, and Logback would then sometimes delete the files of the current day.
    policy.start();
    appender.setRollingPolicy(policy);
    appender.start();
    return new Application() {
      @Override
      public void log(String line) {
        appender.doAppend(line);
      }

      @Override
      public void close() {
        appender.stop();
        context.stop();
      }
    };
  }

  @ParameterizedTest
  @ValueSource(strings = {"Log4j 2", "Log4j 2 without a date"})
  void log4j(String rotator) throws Exception {
    Row row = Row.of(rotator);
    try (Application application = log4j(row.filePattern(), row.strategy())) {
      follow(application, row);
    }
  }

  @Test
  void log4jThatCountsDown() throws Exception {
    Row row = Row.of("Log4j 2").withNames("app-{yyyy-MM-dd}-{down:1..30}.log");
    try (Application application = log4j(row.filePattern(), "fileIndex=\"min\" max=\"30\"")) {
      follow(application, row);
    }
  }

  @Test
  void log4jWithoutTheManualsSettingDeletesFilesOfABusyDay() throws Exception {
    Row row = Row.of("Log4j 2").withNames("app-{yyyy-MM-dd}-{up:1..7}.log");
    Files.writeString(log(), "yesterday\n");
    written.add("yesterday");
    start(row);
    readAll();
    source.close();
    source = null;
    Files.write(
        directory.resolve("app-2020-01-01-1.log.gz"), RotatedLog.gzip(Files.readAllBytes(log())));
    Files.delete(log());
    // A fixed date keeps midnight from dividing the files.
    try (Application application = log4j("app-2020-01-02-%i.log.gz", "")) {
      write(application, 11);
    }
    start(row);

    assertThatThrownBy(this::readAll).hasMessageContaining(row.strategy());
    assertThat(read).containsExactly("yesterday");
  }

  /** No row of the manual has these names, whose counters go the other way than logrotate's. */
  @Test
  void log4jWithTheCounterLast() throws Exception {
    try (Application application = log4j("app.log.%i.gz", "")) {
      write(application, 1);
      Row row = new Row(List.of(), "app.log*", "{file}.{up:1}", List.of());
      start(row);
      // Log4j 2 keeps seven files, so it renumbers them from the third round on.
      for (int files : List.of(3, 3, 3, 6)) {
        readAll();
        source.close();
        source = null;
        write(application, files);
        start(row);
      }
      readAll();
    }
  }

  /**
   * Each program rotates as fast as it can while the source reads on another thread, until it is a
   * few files ahead. So the source meets compressions at all their stages.
   */
  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"Log4j 2", "Logback and Spring Boot", "logrotate"})
  void thousandsOfRotationsBesideARunningSource(String rotator, @TempDir Path etc)
      throws Exception {
    Row row = Row.of(rotator);
    AtomicInteger copied = new AtomicInteger();
    int lines = (ROTATIONS + 1) * (LINES_PER_FILE + 1);
    start(row);
    try (Application application =
        switch (rotator) {
          case "Log4j 2" -> log4j(row.filePattern(), row.strategy());
          case "logrotate" ->
              logrotate(etc, log() + " {\nrotate 20\ncreate\ncompress\n}", Duration.ZERO);
          default -> logback(row);
        }) {
      FutureTask<Void> reading = new FutureTask<>(() -> verifyLines(lines, copied), null);
      new Thread(reading).start();
      Random random = new Random(1);
      while (written.size() < lines && !reading.isDone()) {
        for (int count = random.nextInt(3 * LINES_PER_FILE); count >= 0; count--) {
          writeLine(application);
        }
        while (copied.get() < written.size() - 2 * LINES_PER_FILE && !reading.isDone()) {
          TimeUnit.MILLISECONDS.sleep(1);
        }
        deleteOldArchives();
      }
      reading.get();
    }
  }

  /** Keeps the directory small, as the retention of the Java libraries would. */
  private void deleteOldArchives() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      List<Path> archives =
          files
              .filter(file -> file.getFileName().toString().matches(".*\\d{4}-.*\\.gz"))
              .sorted(Comparator.comparing(RotatorsIT::numbersOf))
              .toList();
      for (Path old : archives.subList(0, Math.max(0, archives.size() - 20))) {
        Files.delete(old);
      }
    }
  }

  private static String numbersOf(Path file) {
    return Pattern.compile("\\d+")
        .matcher(file.getFileName().toString())
        .replaceAll(number -> String.format(Locale.ROOT, "%09d", Long.parseLong(number.group())));
  }

  private void verifyLines(int lines, AtomicInteger copied) {
    try {
      while (copied.get() < lines) {
        Frame frame = source.read(2_000, TIMEOUT);
        assertThat(frame).as("the line after %d", copied.get()).isNotNull();
        for (Entry entry : frame.entries()) {
          assertThat(new String(entry.payload(), UTF_8)).isEqualTo(line(copied.incrementAndGet()));
        }
      }
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private Application log4j(String names, String setting) throws IOException {
    String xml =
        """
        <Configuration><Appenders><RollingFile name="file" fileName="%s" filePattern="%s/%s">
        <PatternLayout pattern="%%m%%n"/><SizeBasedTriggeringPolicy size="%s"/><DefaultRolloverStrategy %s/>
        </RollingFile></Appenders><Loggers><Root level="info"><AppenderRef ref="file"/></Root></Loggers></Configuration>
        """
            .formatted(log(), directory, names, FILE_SIZE, setting);
    LoggerContext context = new LoggerContext(directory.toString());
    context.start(
        new XmlConfiguration(
            context, new ConfigurationSource(new ByteArrayInputStream(xml.getBytes(UTF_8)))));
    return new Application() {
      @Override
      public void log(String line) {
        context.getRootLogger().info(line);
      }

      @Override
      public void close() {
        context.stop(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      }
    };
  }

  /** The second main file is that of Red Hat, whose dates the example turns off. */
  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"", "weekly\nrotate 4\ncreate\ndateext"})
  void logrotate(String mainFile, @TempDir Path etc) throws Exception {
    Row row = Row.of("logrotate");
    String example = Files.readString(CHECKOUT.resolve("examples/logrotate/orders"));
    assertThat(example).contains(row.needs());
    String rules = mainFile + "\n" + example.replace("/tmp/picsou/a-?.txt", log().toString());

    follow(logrotate(etc, rules, Duration.ZERO), row);
  }

  /** The dates get seconds here, so that the test need not take days. */
  @Tag("slow")
  @Test
  void logrotateWithDates(@TempDir Path etc) throws Exception {
    Row row = Row.of("logrotate, otherwise with `dateext`").withNames("{file}-{yyyyMMdd}-{epoch}");
    String rules =
        log() + " {\nrotate 14\ncreate\nnotifempty\ncompress\ndateext\ndateformat -%Y%m%d-%s\n}";

    follow(logrotate(etc, rules, Duration.ofSeconds(1)), row);
  }

  private Application logrotate(Path etc, String rules, Duration pause) throws IOException {
    Path file = Files.writeString(etc.resolve("logrotate.conf"), rules);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    String program = InstalledProgram.find("logrotate", "logrotate").toString();
    List<String> command = List.of(program, "--force", "--state", file + ".state", file.toString());
    return line -> {
      if (written.size() % LINES_PER_FILE == 0) {
        TimeUnit.MILLISECONDS.sleep(pause.toMillis());
        Process process = new ProcessBuilder(command).inheritIO().start();
        assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).isZero();
      }
      Files.writeString(log(), line + "\n", CREATE, APPEND);
    };
  }
}
