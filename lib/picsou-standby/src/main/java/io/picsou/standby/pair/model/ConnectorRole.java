package io.picsou.standby.pair.model;

import java.util.List;
import java.util.Locale;

/** The four connectors of a link, in the order in which they are started. */
public enum ConnectorRole {
  RECEIVER,
  WRITER,
  READER,
  SENDER;

  /** The writer stops first, so that the target does not change while the others stop. */
  public static final List<ConnectorRole> STOP_ORDER = List.of(WRITER, RECEIVER, SENDER, READER);

  public boolean isSource() {
    return this == READER || this == RECEIVER;
  }

  /** Whether it runs on the side that is replicated. */
  boolean isOnSendingSide() {
    return this == READER || this == SENDER;
  }

  /** The setting of a side that names this connector's topic. */
  public String topicSetting() {
    return isOnSendingSide() ? PairSide.SENT_TOPIC : PairSide.RECEIVED_TOPIC;
  }

  /** The setting of the connector that names its topic. */
  public String topicKey() {
    return isSource() ? "topic" : "topics";
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
