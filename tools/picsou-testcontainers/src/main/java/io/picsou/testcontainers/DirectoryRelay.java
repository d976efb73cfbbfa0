package io.picsou.testcontainers;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeoutException;
import org.testcontainers.containers.GenericContainer;

/**
 * Replaces the {@link DirectoryMount} where the engine does not see the directory. A thread copies
 * the directory's changes to the reader's worker, and the files of the writer's worker back.
 *
 * <p>A file that is created and deleted between two rounds never reaches the reader. Each changed
 * file is read whole. The writer's worker gets the directory only as it was at the start.
 */
final class DirectoryRelay {
  private static final long POLL_MILLIS = 250;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final Path directory;
  private final DirectoryUpload upload;
  private final GenericContainer<?> writer;
  private final Set<String> downloaded = new HashSet<>();
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(task -> {
        Thread daemon = new Thread(task, "picsou-directory-relay");
        daemon.setDaemon(true);
        return daemon;
      });

  /** The size and the modification time of each of the writer's files, by its name. */
  private Map<String, String> versions = Map.of();

  private volatile List<String> failures = List.of();

  DirectoryRelay(Path directory, GenericContainer<?> reader, GenericContainer<?> writer) {
    this.directory = directory;
    this.writer = writer;
    upload = new DirectoryUpload(directory, reader);
  }

  /** Returns when both workers have the files that exist, such as copies of an earlier run. */
  @SuppressWarnings("FutureReturnValueIgnored") // The task records its failures.
  void start() {
    Future<?> seeded =
        thread.submit(() -> {
          try (DirectoryUpload seed = new DirectoryUpload(directory, writer)) {
            // The application may already write and rotate its logs.
            await()
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .ignoreExceptions()
                .untilAsserted(() -> {
                  seed.update(Set.of());
                  upload.update(Set.of());
                });
          }
          versions = listWriter();
          return null;
        });
    try {
      seeded.get(2 * TIMEOUT.toSeconds(), SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new IllegalStateException(
          "The Docker engine does not see %s, and its files cannot be copied to the workers."
              .formatted(directory),
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
    thread.scheduleWithFixedDelay(this::relay, POLL_MILLIS, POLL_MILLIS, MILLISECONDS);
  }

  /** A direction fails while its worker is killed, and continues after the restart. */
  private void relay() {
    List<String> found = new ArrayList<>();
    try {
      upload.update(downloaded);
    } catch (IOException | RuntimeException e) {
      found.add("Copying to worker-a has failed: " + e);
    }
    try {
      download();
    } catch (IOException | RuntimeException e) {
      found.add("Copying from worker-b has failed: " + e);
    }
    failures = found;
  }

  private void download() throws IOException {
    Map<String, String> current = listWriter();
    for (String name : current.keySet()) {
      if (!current.get(name).equals(versions.get(name))) {
        downloaded.add(name);
        String path = DirectoryMount.TARGET + "/" + name;
        store(
            directory.resolve(name), writer.copyFileFromContainer(path, InputStream::readAllBytes));
      }
    }
    for (String name : downloaded) {
      if (!current.containsKey(name)) {
        Files.deleteIfExists(directory.resolve(name));
      }
    }
    versions = current;
  }

  /** Appends if it can, because the test may read the file at any time. */
  private static void store(Path file, byte[] content) throws IOException {
    Files.createDirectories(file.getParent());
    byte[] before = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
    if (DirectoryUpload.startsWith(content, before)) {
      Files.write(file, Arrays.copyOfRange(content, before.length, content.length), CREATE, APPEND);
    } else {
      Files.write(file, content);
    }
  }

  private Map<String, String> listWriter() throws IOException {
    String script = "cd \"$1\"; find . -type f -exec stat -c '%s %y %n' {} +";
    Map<String, String> files = new HashMap<>();
    for (String line :
        DirectoryMount.shell(writer, script, DirectoryMount.TARGET).lines().toList()) {
      int name = line.indexOf("./");
      files.put(line.substring(name + 2), line.substring(0, name));
    }
    return files;
  }

  /** Returns a sentence about the relay, and the failures of its last round. */
  String describe() {
    return "The Docker engine does not see "
        + directory
        + ", so its files are copied.\n"
        + Diagnosis.section("Failures of the last copy", failures);
  }

  /** Copies once more, so that the directory has the last lines of the copies. */
  @SuppressWarnings("FutureReturnValueIgnored") // The files were only read.
  void stop() {
    thread.submit(() -> {
      try (upload) {
        relay();
      }
      return null;
    });
    thread.shutdown();
    try {
      thread.awaitTermination(TIMEOUT.toSeconds(), SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    thread.shutdownNow();
  }
}
