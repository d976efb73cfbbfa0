package io.picsou.connect.source.algorand;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.compressors.bzip2.BZip2CompressorInputStream;

/** Blocks of real nodes, in a folder outside the repository that CONTRIBUTING.md describes. */
final class RecordedData {
  /** The system property that names the folder. */
  static final String PROPERTY = "picsou.algorand";

  /** The last round of the recorded network. */
  static final int LAST = 377;

  private RecordedData() {}

  /** Returns the content of a file, which is decoded if it is in Base64. */
  static byte[] file(String name) throws IOException {
    Path file = Path.of(System.getProperty(PROPERTY)).resolve(name);
    assertThat(file)
        .as("-D%s must be the absolute path of the folder in CONTRIBUTING.md", PROPERTY)
        .isAbsolute()
        .isRegularFile();
    byte[] content = Files.readAllBytes(file);
    return name.endsWith(".base64") ? Base64.getMimeDecoder().decode(content) : content;
  }

  /** The block in a node's answer, which is a map of two keys: the block is the first. */
  static byte[] block(byte[] answer) throws IOException {
    MessagePack in = new MessagePack(answer);
    in.map();
    in.text();
    return in.raw();
  }

  /** A node's answers for rounds 0 to {@link #LAST}. */
  static List<byte[]> rounds() throws IOException {
    String name = "rounds-0-377.tar.bz2";
    Map<Integer, byte[]> rounds = new TreeMap<>();
    try (TarArchiveInputStream in =
        new TarArchiveInputStream(
            new BZip2CompressorInputStream(new ByteArrayInputStream(file(name))))) {
      for (TarArchiveEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        rounds.put(Integer.valueOf(entry.getName()), in.readAllBytes());
      }
    }
    assertThat(rounds.keySet()).as("the rounds in %s", name).hasSize(LAST + 1);
    return List.copyOf(rounds.values());
  }
}
