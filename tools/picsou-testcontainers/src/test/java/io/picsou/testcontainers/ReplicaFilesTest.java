package io.picsou.testcontainers;

import static java.nio.file.attribute.PosixFilePermissions.asFileAttribute;
import static java.nio.file.attribute.PosixFilePermissions.fromString;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicaFilesTest {
  @TempDir private Path directory;

  @Test
  void namesTheFirstDifferenceOfEachCopy() throws IOException {
    ReplicaFiles files = new ReplicaFiles(directory);
    Files.writeString(files.copy(0), "one\nthree\n");
    Files.writeString(files.copy(1), "one\ntwo");

    assertThat(files.differences(List.of("one", "two")))
        .containsExactly(
            "b-0.txt has \"three\" instead of \"two\" in line 2.",
            "b-1.txt has 1 lines instead of 2.",
            "b-2.txt has 0 lines instead of 2.");
  }

  @Test
  void aCopyMustHaveNoFurtherLines() throws IOException {
    ReplicaFiles files = new ReplicaFiles(directory);
    Files.writeString(files.copy(0), "one\n\n");
    Files.writeString(files.copy(1), "one\n\n");
    Files.writeString(files.copy(2), "one\n\none\n");

    assertThat(files.differences(List.of("one", "")))
        .containsExactly("b-2.txt has 3 lines instead of 2.");
  }

  @Test
  void anotherUserCanReadALogThatWasCreatedAfterTheStart() throws IOException {
    ReplicaFiles files = new ReplicaFiles(directory);
    Files.createFile(files.log(0), asFileAttribute(fromString("rw-------")));

    files.append(0, List.of("one"));

    assertThat(Files.getPosixFilePermissions(files.log(0))).isEqualTo(fromString("rw-r--r--"));
  }

  @Test
  void aFileIsRefusedAsTheDirectory() throws IOException {
    Path file = Files.createFile(directory.resolve("file"));

    assertThatThrownBy(new ReplicaFiles(file)::prepare).hasMessageContaining("not a directory");
    assertThat(Files.isExecutable(file)).isFalse();
  }

  @Test
  void theStartKeepsTheLinesThatALogHasAlready() {
    ReplicaFiles files = new ReplicaFiles(directory);
    files.append(1, List.of("one", "two"));

    files.prepare();

    assertThat(files.log(0)).isEmptyFile();
    assertThat(files.log(1)).hasContent("one\ntwo\n");
  }
}
