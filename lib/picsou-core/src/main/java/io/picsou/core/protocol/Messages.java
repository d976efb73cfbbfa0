package io.picsou.core.protocol;

import io.picsou.core.entry.Frame;

/** Reads the parts that several kinds of messages have. */
public final class Messages {
  private Messages() {}

  /** Returns the entries that a message carries, or null if it is a control message. */
  public static Frame frame(Message message) {
    if (message instanceof Message.Data data) {
      return data.frame();
    }
    return message instanceof Message.Forward forward ? forward.frame() : null;
  }

  /** Returns a message whose entries are {@linkplain Frame#trimmed trimmed}. */
  public static Message trimmed(Message message) {
    if (message instanceof Message.Data data) {
      return new Message.Data(data.frame().trimmed(), data.resend(), data.quacked());
    }
    return message instanceof Message.Forward forward
        ? new Message.Forward(forward.frame().trimmed(), forward.ack())
        : message;
  }

  /** Returns whether a message carries entries. Control messages overtake these in every queue. */
  public static boolean hasEntries(Message message) {
    return frame(message) != null;
  }

  /** Returns the acknowledgment that a message carries, or null. */
  public static Ack ack(Message message) {
    if (message instanceof Message.Acknowledge acknowledge) {
      return acknowledge.ack();
    } else if (message instanceof Message.Forward forward) {
      return forward.ack();
    }
    return message instanceof Message.Fetch fetch ? fetch.ack() : null;
  }
}
