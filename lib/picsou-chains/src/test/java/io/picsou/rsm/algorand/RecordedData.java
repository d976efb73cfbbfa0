package io.picsou.rsm.algorand;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.zip.GZIPInputStream;

/** Blocks that were recorded at real nodes. The README among the resources describes them. */
public final class RecordedData {
  /** The last round of the recorded network. */
  public static final int LAST = 377;

  private RecordedData() {}

  private static InputStream open(String name) {
    return Objects.requireNonNull(
        RecordedData.class.getResourceAsStream("/recorded/algorand/" + name), name);
  }

  static byte[] file(String name) throws IOException {
    try (InputStream in = open(name)) {
      return in.readAllBytes();
    }
  }

  /** The block in a node's answer, which is a map of two keys: the block is the first. */
  public static byte[] block(byte[] answer) {
    try {
      MessagePack in = new MessagePack(answer);
      in.map();
      in.text();
      return in.raw();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /** A node's answers for rounds 0 to {@link #LAST}. */
  public static List<byte[]> rounds() throws IOException {
    try (InputStream in = new GZIPInputStream(open("rounds-0-377.msgpack.gz"))) {
      MessagePack all = new MessagePack(in.readAllBytes());
      List<byte[]> rounds = new ArrayList<>();
      while (!all.isAtEnd()) {
        rounds.add(all.raw());
      }
      return rounds;
    }
  }
}
