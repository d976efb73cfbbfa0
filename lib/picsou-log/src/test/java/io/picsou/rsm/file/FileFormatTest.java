package io.picsou.rsm.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.log.FileChecksum;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class FileFormatTest {
  @ParameterizedTest
  @EnumSource
  void aChecksumThatSkipsEntriesEqualsOneThatReadsEachEntry(FileFormat format) {
    Random random = new Random(1);
    for (int file = 0; file < 50; file++) {
      FileChecksum skipping = FileChecksum.empty(format);
      FileChecksum reading = FileChecksum.empty(format);
      long last = 0;
      for (int frame = 0; frame < 6; frame++) {
        List<Entry> entries = new ArrayList<>();
        int maxBytes = 1 << random.nextInt(17);
        for (int count = 1 + random.nextInt(40); count > 0; count--) {
          byte[] payload = new byte[random.nextInt(maxBytes)];
          random.nextBytes(payload);
          entries.add(Entry.of(++last, payload));
          reading.add(format.stored(Frame.of(List.of(Entry.of(last, payload)))));
        }

        Frame rest = format.addUpTo(last - 1 - random.nextInt(9), Frame.of(entries), skipping);
        assertThat(format.addUpTo(last, rest, skipping)).isNull();
        assertThat(skipping.offset(last)).isEqualTo(reading.offset(last));
      }
    }
  }
}
