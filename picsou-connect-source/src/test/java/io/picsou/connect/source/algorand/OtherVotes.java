package io.picsou.connect.source.algorand;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/**
 * Derives the responses of a second node of the same network. It has collected other votes, so its
 * certificates differ while its blocks are the same.
 */
public final class OtherVotes {
  private static final int TWO_VOTES = 0x92;
  private static final int ONE_VOTE = 0x91;

  private OtherVotes() {}

  /** Leaves out the first of two votes, wherever there are two. */
  public static List<byte[]> of(List<byte[]> answers) {
    return answers.stream().map(OtherVotes::withoutFirstVote).toList();
  }

  private static byte[] withoutFirstVote(byte[] answer) {
    try {
      MessagePack in = new MessagePack(answer);
      for (int keys = in.map(); keys > 0; keys--) {
        if (!in.text().equals("cert")) {
          in.skip();
          continue;
        }
        for (int fields = in.map(); fields > 0; fields--) {
          if (in.text().equals("vote") && (answer[in.position()] & 0xff) == TWO_VOTES) {
            return withoutFirst(answer, in.position());
          }
          in.skip();
        }
      }
      return answer;
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private static byte[] withoutFirst(byte[] answer, int votes) throws IOException {
    MessagePack first = new MessagePack(Arrays.copyOfRange(answer, votes + 1, answer.length));
    first.skip();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(answer, 0, votes);
    out.write(ONE_VOTE);
    int second = votes + 1 + first.position();
    out.write(answer, second, answer.length - second);
    return out.toByteArray();
  }
}
