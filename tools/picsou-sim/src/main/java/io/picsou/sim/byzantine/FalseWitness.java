package io.picsou.sim.byzantine;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Messages;
import io.picsou.core.vouch.RunDigest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

/**
 * Forges all entries that it sends, and vouches for a log that contains exactly these forgeries.
 */
final class FalseWitness implements ByzantineBehavior {
  private final UnaryOperator<Frame> forgery;
  private final Map<Long, Entry> log = new HashMap<>();

  FalseWitness(UnaryOperator<Frame> forgery) {
    this.forgery = forgery;
  }

  @Override
  public void send(Envelope original, Consumer<Envelope> out) {
    Envelope sent = Rewrites.vouch(Rewrites.frame(original, this::forge), this::vouch);
    out.accept(sent);
    // Unlike a correct peer, it vouches without a request.
    if (sent.message() instanceof Message.Forward forward) {
      List<Message.Run> runs =
          LongStream.rangeClosed(forward.frame().first(), forward.frame().last())
              .mapToObj(sequence -> vouch(new Message.Run(sequence, sequence, new byte[0])))
              .toList();
      out.accept(Rewrites.message(original, new Message.Vouch(runs)));
    }
  }

  private Frame forge(Frame frame) {
    Frame forged = forgery.apply(frame);
    forged.entries().forEach(entry -> log.put(entry.sequence(), entry));
    return forged;
  }

  private Message.Run vouch(Message.Run run) {
    RunDigest digest = new RunDigest(run.first());
    while (digest.next() <= run.last()) {
      Entry entry = log.get(digest.next());
      if (entry == null) {
        return run;
      }
      digest.add(Frame.of(List.of(entry)));
    }
    return new Message.Run(run.first(), run.last(), digest.value());
  }

  @Override
  public Frame read(Frame original) {
    keep(original);
    return original;
  }

  @Override
  public boolean accepts(Envelope in) {
    if (Messages.hasEntries(in.message())) {
      keep(Messages.frame(in.message()));
    }
    return true;
  }

  /** Remembers genuine entries, so that it can vouch for runs that mix them with its forgeries. */
  private void keep(Frame original) {
    original.entries().forEach(entry -> log.putIfAbsent(entry.sequence(), entry));
  }
}
