package io.picsou.core.strategy;

import io.picsou.core.baseline.BaselineReceiver;
import io.picsou.core.baseline.FanoutSender;
import io.picsou.core.baseline.LeaderReceiver;
import io.picsou.core.baseline.OneShotReceiver;
import io.picsou.core.baseline.OneShotSender;
import io.picsou.core.baseline.OtuReceiver;
import io.picsou.core.baseline.OtuSender;
import io.picsou.core.cluster.Link;
import io.picsou.core.picsou.PicsouReceiver;
import io.picsou.core.picsou.PicsouSender;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.ReceiverProtocol;
import io.picsou.core.protocol.SenderProtocol;

/**
 * The protocols that a link can run (docs/protocol.md, section 11). Both ends must use the same.
 */
public enum Strategy {
  /** Picsou: one cross-cluster copy per entry, QUACKs, delegated repair. */
  PICSOU(PicsouSender::new, PicsouReceiver::new),

  /**
   * One-shot: each sender sends its share to one receiver, once. There are no acknowledgments,
   * repairs or guarantees, and receivers deliver with gaps.
   */
  OST(OneShotSender::new, OneShotReceiver::new),

  /** All-to-all: every sender sends every entry to every receiver. */
  ATA(FanoutSender::allToAll, BaselineReceiver::new),

  /**
   * Leader-to-leader: one sender sends everything to one receiver, which forwards it. The link
   * stalls while either leader is down.
   */
  LL(FanoutSender::leader, LeaderReceiver::of),

  /**
   * GeoBFT's dispatch: the leader sends to receivers with a stake of u + 1, which forward the
   * entries. After a timeout, receivers ask the next sender.
   */
  OTU(OtuSender::new, OtuReceiver::new);

  private final SenderFactory senders;
  private final ReceiverFactory receivers;

  Strategy(SenderFactory senders, ReceiverFactory receivers) {
    this.senders = senders;
    this.receivers = receivers;
  }

  /**
   * Returns whether entries that the transport drops are resent. If they are not, the transport
   * must wait for the slowest peer, even a faulty one.
   */
  public boolean repairs() {
    return this != OST;
  }

  /** Creates one replica's sender. All entries up to {@code after} are already QUACKed. */
  public SenderProtocol sender(Link link, int replica, LinkOptions options, long after) {
    return senders.create(link, replica, options, after);
  }

  /** Creates one replica's receiver. All entries up to {@code delivered} were already delivered. */
  public ReceiverProtocol receiver(Link link, int replica, LinkOptions options, long delivered) {
    return receivers.create(link, replica, options, delivered);
  }

  private interface SenderFactory {
    SenderProtocol create(Link link, int replica, LinkOptions options, long after);
  }

  private interface ReceiverFactory {
    ReceiverProtocol create(Link link, int replica, LinkOptions options, long delivered);
  }
}
