package io.picsou.it.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class FixedSeedsTest {
  /**
   * Without a seed, jqwik generates other cases in each run, so CI could fail on an unrelated
   * change.
   */
  @Test
  void everyPropertyHasASeed() throws IOException {
    Pattern unseeded = Pattern.compile("(?m)^ *@Property(?!\\([^)]*seed)");
    List<Path> tests = new ArrayList<>();
    Files.walkFileTree(
        Path.of(".."),
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
            return directory.endsWith("target") || directory.endsWith(".git")
                ? FileVisitResult.SKIP_SUBTREE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (file.toString().endsWith("Test.java")) {
              tests.add(file);
            }
            return FileVisitResult.CONTINUE;
          }
        });

    assertThat(tests).isNotEmpty();
    for (Path test : tests) {
      assertThat(unseeded.matcher(Files.readString(test)).find())
          .as("%s has a property without a seed", test)
          .isFalse();
    }
  }
}
