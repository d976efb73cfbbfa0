package io.picsou.transport.codec;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.picsou.core.entry.CorruptEntryException;
import io.picsou.core.entry.Frame;
import io.picsou.core.proof.ProofVerifier;
import io.picsou.core.protocol.Ack;
import io.picsou.core.protocol.Epochs;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Messages;
import io.picsou.transport.Wire;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;

/** Translates the core's messages to and from their wire form. Stateless and thread-safe. */
public final class BatchCodec {
  /** An upper bound of a message's size on the wire, excluding its frame and φ-list. */
  public static final int MESSAGE_OVERHEAD_BYTES = 64;

  /** After this many corrupt messages, the rest of a batch is dropped without being decoded. */
  private static final int MAX_CORRUPT = 100;

  /**
   * The maximum decoded size of all φ-lists in a batch. A few bytes of run lengths can decode to a
   * φ-list of 128 kB. A sender counts the decoded size against its batch size, which is 256 kB by
   * default. Messages beyond this limit are dropped, and are resent like any lost message.
   */
  static final int MAX_PHI_BYTES = 8 << 20;

  private static final int MAX_VARINT_BYTES = CodedOutputStream.computeUInt64SizeNoTag(-1);

  /**
   * The result of decoding a batch.
   *
   * @param messages the valid messages
   * @param corrupt the number of messages that were dropped as corrupt
   * @param problem what was wrong with the first corrupt message, or null
   * @param breaches the entries that were rejected because of an invalid commit proof
   * @param unjudged the number of entries that were rejected because the keys of their epoch are
   *     unknown
   */
  public record Decoded(
      Epochs epochs,
      List<Message> messages,
      int corrupt,
      String problem,
      List<ProofVerifier.Breach> breaches,
      int unjudged) {

    /** Returns the result for a batch of which nothing can be decoded. */
    public static Decoded corrupt(String problem) {
      return new Decoded(new Epochs(0, 0), List.of(), 1, problem, List.of(), 0);
    }

    /** Returns a copy without the entries that lack a valid commit proof. */
    public Decoded filtered(ProofVerifier verifier) {
      List<Message> valid = new ArrayList<>(messages.size());
      List<ProofVerifier.Breach> rejected = new ArrayList<>();
      int unknown = 0;
      for (Message message : messages) {
        ProofVerifier.Result<Message> result = verifier.verify(message);
        valid.addAll(result.sound());
        rejected.addAll(result.breaches());
        unknown += result.unjudged();
      }
      return new Decoded(epochs, valid, corrupt, problem, rejected, unknown);
    }
  }

  private BatchCodec() {}

  /** Returns an upper bound of a message's size on the wire. */
  public static int wireBytes(Message message) {
    int bytes = MESSAGE_OVERHEAD_BYTES + phiBytes(Messages.ack(message));
    if (message instanceof Message.Acknowledge acknowledge) {
      return bytes + acknowledge.activeSenders().length * MAX_VARINT_BYTES;
    } else if (message instanceof Message.Probe probe) {
      return bytes + probe.snapshotStarts().length * MAX_VARINT_BYTES;
    } else if (message instanceof Message.Vouch vouch) {
      return bytes + vouch.runs().size() * VouchCodec.RUN_BYTES;
    }
    return Messages.hasEntries(message) ? bytes + Messages.frame(message).sizeBytes() : bytes;
  }

  /**
   * Encodes messages as one batch. Frames are wrapped and not copied, so that the only copy is the
   * one into gRPC's network buffers.
   */
  public static Wire.Batch encode(Epochs epochs, List<Message> messages, AckEncoder acks) {
    Wire.Batch.Builder batch =
        Wire.Batch.newBuilder()
            .setSendingEpoch(epochs.sending())
            .setReceivingEpoch(epochs.receiving());
    for (Message message : messages) {
      batch.addMessages(encode(message, acks));
    }
    return batch.build();
  }

  /**
   * Decodes a batch and verifies its checksums. Corrupt messages are dropped and counted, and never
   * cause an exception.
   */
  public static Decoded decode(Wire.Batch batch) {
    List<Message> messages = new ArrayList<>(batch.getMessagesCount());
    int corrupt = 0;
    String problem = null;
    long phiBytes = 0;
    for (Wire.Message message : batch.getMessagesList()) {
      if (corrupt >= MAX_CORRUPT || phiBytes > MAX_PHI_BYTES) {
        corrupt = batch.getMessagesCount() - messages.size();
        problem = problem == null ? "a batch with too many φ-lists" : problem;
        break;
      }
      try {
        Message decoded = decode(message);
        phiBytes += phiBytes(Messages.ack(decoded));
        messages.add(decoded);
      } catch (CorruptEntryException | IllegalArgumentException e) {
        corrupt++;
        problem = problem == null ? e.getMessage() : problem;
      }
    }
    Epochs epochs = new Epochs(batch.getSendingEpoch(), batch.getReceivingEpoch());
    return new Decoded(epochs, messages, corrupt, problem, List.of(), 0);
  }

  private static Wire.Message encode(Message message, AckEncoder acks) {
    Wire.Message.Builder out = Wire.Message.newBuilder();
    if (message instanceof Message.Data data) {
      out.setData(
          Wire.Data.newBuilder()
              .setFrame(bytes(data.frame()))
              .setResend(data.resend())
              .setQuacked(data.quacked()));
    } else if (message instanceof Message.Forward forward) {
      out.setForward(
          Wire.Forward.newBuilder()
              .setFrame(bytes(forward.frame()))
              .setAck(acks.encode(forward.ack())));
    } else if (message instanceof Message.Acknowledge acknowledge) {
      out.setAcknowledge(acknowledge(acknowledge, acks));
    } else if (message instanceof Message.Probe probe) {
      out.setProbe(
          Wire.Probe.newBuilder()
              .setQuacked(probe.quacked())
              .setOffered(probe.offered())
              .setGone(probe.unavailable())
              .addAllStarts(LongStream.of(probe.snapshotStarts()).boxed().toList()));
    } else if (message instanceof Message.Fetch fetch) {
      out.setFetch(
          Wire.Fetch.newBuilder()
              .setFirst(fetch.first())
              .setLast(fetch.last())
              .setAck(acks.encode(fetch.ack())));
    } else if (message instanceof Message.View view) {
      out.setView(Wire.View.newBuilder().setView(view.view()));
    } else if (message instanceof Message.Vouch vouch) {
      out.setVouch(VouchCodec.encode(vouch));
    } else if (message instanceof Message.Doubt doubt) {
      out.setDoubt(Wire.Doubt.newBuilder().setFirst(doubt.first()).setLast(doubt.last()));
    }
    return out.build();
  }

  private static Message decode(Wire.Message message) {
    return switch (message.getKindCase()) {
      case DATA -> {
        Wire.Data data = message.getData();
        Frame frame = frame(data.getFrame());
        yield new Message.Data(frame, data.getResend(), sequence(data.getQuacked()));
      }
      case FORWARD ->
          new Message.Forward(
              frame(message.getForward().getFrame()), ack(message.getForward().getAck()));
      case ACKNOWLEDGE -> acknowledge(message.getAcknowledge());
      case PROBE -> probe(message.getProbe());
      case FETCH -> fetch(message.getFetch());
      case VIEW -> new Message.View(sequence(message.getView().getView()));
      case VOUCH -> VouchCodec.decode(message.getVouch());
      case DOUBT -> {
        Wire.Doubt doubt = message.getDoubt();
        yield new Message.Doubt(doubt.getFirst(), last(doubt.getFirst(), doubt.getLast()));
      }
      case KIND_NOT_SET -> throw new IllegalArgumentException("message of an unknown kind");
    };
  }

  private static Wire.Acknowledge.Builder acknowledge(
      Message.Acknowledge message, AckEncoder acks) {
    Wire.Acknowledge.Builder out = Wire.Acknowledge.newBuilder();
    for (long word : message.activeSenders()) {
      out.addHeard(word);
    }
    return out.setAck(acks.encode(message.ack()));
  }

  private static Message acknowledge(Wire.Acknowledge message) {
    long[] activeSenders = new long[message.getHeardCount()];
    Arrays.setAll(activeSenders, message::getHeard);
    return new Message.Acknowledge(ack(message.getAck()), activeSenders);
  }

  private static Message probe(Wire.Probe probe) {
    long quacked = sequence(probe.getQuacked());
    long offered = sequence(probe.getOffered());
    return probe.getGone() == 0 && probe.getStartsCount() == 0
        ? new Message.Probe(quacked, offered)
        : new Message.Probe(
            quacked,
            offered,
            sequence(probe.getGone()),
            probe.getStartsList().stream().mapToLong(BatchCodec::sequence).toArray());
  }

  private static Message fetch(Wire.Fetch fetch) {
    long last = last(fetch.getFirst(), fetch.getLast());
    return new Message.Fetch(fetch.getFirst(), last, ack(fetch.getAck()));
  }

  /** Returns {@code last} after checking that the two sequence numbers form a valid range. */
  private static long last(long first, long last) {
    if (first < 1 || last < first) {
      throw new IllegalArgumentException("a range of " + first + "-" + last);
    }
    return last;
  }

  private static Ack ack(Wire.Ack ack) {
    return new Ack(ack.getDurable(), ack.getHeld(), PhiCodec.decode(ack));
  }

  /**
   * Checks a sequence number. It is unsigned on the wire, but a correct peer never sends one that
   * overflows a long.
   */
  private static long sequence(long value) {
    if (value < 0) {
      throw new IllegalArgumentException("sequence " + Long.toUnsignedString(value));
    }
    return value;
  }

  /**
   * Wraps a frame without copying. An array is preferred, because Protobuf writes it in one piece
   * but copies a buffer in pieces of 4 kB.
   */
  private static ByteString bytes(Frame frame) {
    ByteBuffer bytes = frame.sharedBytes();
    return bytes.hasArray()
        ? UnsafeByteOperations.unsafeWrap(
            bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining())
        : UnsafeByteOperations.unsafeWrap(bytes);
  }

  private static Frame frame(ByteString bytes) {
    return Frame.verified(arrayOf(bytes));
  }

  /**
   * Returns the array that backs parsed bytes, or a copy if there is no single array. A read-only
   * view is not used, because computing a checksum over a read-only heap buffer copies it.
   */
  static ByteBuffer arrayOf(ByteString bytes) {
    ArrayOutput output = new ArrayOutput();
    try {
      UnsafeByteOperations.unsafeWriteTo(bytes, output);
    } catch (IOException e) {
      throw new UncheckedIOException("in memory", e);
    }
    boolean single = output.pieces == 1 && output.array.hasArray();
    return single ? output.array : ByteBuffer.wrap(bytes.toByteArray());
  }

  private static int phiBytes(Ack ack) {
    return ack == null ? 0 : ack.phi().length * Long.BYTES;
  }

  /**
   * Captures the array that is written to it. The capture is valid only if there was exactly one
   * piece.
   */
  private static final class ArrayOutput extends ByteOutput {
    private ByteBuffer array;
    private int pieces;

    @Override
    public void write(byte value) {
      pieces += 2;
    }

    @Override
    public void write(byte[] value, int offset, int length) {
      writeLazy(value, offset, length);
    }

    @Override
    public void writeLazy(byte[] value, int offset, int length) {
      array = ByteBuffer.wrap(value, offset, length);
      pieces++;
    }

    @Override
    public void write(ByteBuffer value) {
      writeLazy(value);
    }

    @Override
    public void writeLazy(ByteBuffer value) {
      array = value;
      pieces++;
    }
  }
}
