package io.picsou.standby.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.picsou.standby.failover.RescueFile.Entry;
import io.picsou.standby.failover.RescueFile.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RescueFileTest {
  private static final Entry ENTRY =
      new Entry(Kind.DIVERGED, ByteString.copyFromUtf8("/a b"), ByteString.copyFromUtf8("1\n"));

  @TempDir Path directory;

  @Test
  void isCreatedPrivatelyWithItsFirstEntryAndThenGrows() throws IOException {
    RescueFile rescue = new RescueFile(directory);
    assertThat(rescue.commit()).isNull();
    assertThat(directory).isEmptyDirectory();
    rescue.add(ENTRY);
    Path file = rescue.commit();
    rescue.add(new Entry(Kind.DIVERGED, ENTRY.key(), null));
    assertThat(rescue.commit()).isEqualTo(file);
    assertThat(Files.readAllLines(file))
        .containsExactly(
            "picsou rescue file v2", "diverged put /a%20b 1%0A", "diverged delete /a%20b", "end");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
  }

  @Test
  void leavesAFileAloneThatSomeoneHasEditedOrRemoved() throws IOException {
    RescueFile rescue = new RescueFile(directory);
    rescue.add(ENTRY);
    Path edited = rescue.commit();
    String text = Files.readString(edited);
    Files.writeString(edited, text + "# reviewed\n");
    rescue.add(ENTRY);
    Path removed = rescue.commit();
    assertThat(edited).hasContent(text + "# reviewed\n");
    assertThat(removed).hasContent(text);
    Files.delete(removed);
    rescue.add(ENTRY);
    assertThat(rescue.commit()).hasContent(text);
  }

  @Test
  void namesTheOptionIfItCannotBeWritten() throws IOException {
    RescueFile rescue = new RescueFile(Files.createFile(directory.resolve("file")));
    assertThatThrownBy(() -> rescue.add(ENTRY)).hasMessageContaining("--rescue-dir");
  }

  @Test
  void keepsAnyBytes() {
    Random random = new Random(1);
    for (int i = 0; i < 1_000; i++) {
      byte[] key = new byte[1 + random.nextInt(20)];
      byte[] value = new byte[random.nextInt(20)];
      random.nextBytes(key);
      random.nextBytes(value);
      Entry entry =
          new Entry(
              List.of(Kind.values()).get(random.nextInt(Kind.values().length)),
              ByteString.copyFrom(key),
              random.nextInt(5) == 0 ? null : ByteString.copyFrom(value));
      assertThat(Entry.parse(entry.toString())).isEqualTo(entry);
      assertThat(Entry.parse(entry.toString().strip())).isEqualTo(entry);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "diverged",
        "diverged put",
        "diverged put k a b",
        "lost put k v",
        "diverged put k %4"
      })
  void refusesOtherLines(String line) {
    assertThatThrownBy(() -> Entry.parse(line)).isInstanceOf(IllegalArgumentException.class);
  }
}
