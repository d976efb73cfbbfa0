package io.picsou.transport.handshake;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.picsou.core.cluster.Link;
import io.picsou.core.protocol.Peer;
import io.picsou.transport.EndpointOptions;
import io.picsou.transport.Loopback;
import io.picsou.transport.Wire;
import org.junit.jupiter.api.Test;

class HandshakeValidatorTest {
  private final Link link = Loopback.link("l", 3, 2);
  private final EndpointOptions options = EndpointOptions.defaults();
  private final HandshakeValidator validator =
      new HandshakeValidator(EndpointIdentity.of(link, Peer.receiver(1), options));

  private Wire.Hello hello(Peer peer) {
    return EndpointIdentity.of(link, peer, options).hello();
  }

  private void assertRefused(Wire.Hello hello, Status.Code code, String text) {
    Status refusal = validator.refusal(hello, null);
    assertThat(refusal.getCode()).isEqualTo(code);
    assertThat(refusal.getDescription()).contains(text);
  }

  @Test
  void acceptsEveryOtherReplicaOfTheLink() {
    assertThat(validator.refusal(hello(Peer.sender(2)), null)).isNull();
    assertThat(validator.refusal(hello(Peer.receiver(0)), null)).isNull();
    assertThat(HandshakeValidator.peer(hello(Peer.sender(2)))).isEqualTo(Peer.sender(2));
  }

  /** Callers of older releases do not say which receiver they want. */
  @Test
  void onlyCallersThatWantAnotherReceiverAreMisdirected() {
    Wire.Hello hello = hello(Peer.sender(0));
    assertThat(validator.isMisdirected(hello)).isFalse();
    assertThat(validator.isMisdirected(hello.toBuilder().setWanted(1).build())).isFalse();
    assertThat(validator.isMisdirected(hello.toBuilder().setWanted(0).build())).isTrue();
    Wire.Hello other = hello.toBuilder().setWanted(1).setLink("other").build();
    assertThat(validator.isMisdirected(other)).isTrue();
  }

  @Test
  void aReplicaWithTheFirstVersionOfTheStripesIsRefusedWithTheCause() {
    Wire.Hello older = hello(Peer.sender(0)).toBuilder().clearStripeVersion().build();

    assertRefused(
        older, Status.Code.FAILED_PRECONDITION, "runs a release before 1.2.0; upgrade it");
  }

  @Test
  void anotherReleaseIsRefused() {
    Wire.Hello newer = hello(Peer.sender(0)).toBuilder().setVersion(2).build();
    assertRefused(newer, Status.Code.FAILED_PRECONDITION, "run the same release at both ends");
  }

  @Test
  void aPeerOfAnotherLinkLearnsNothingAboutThisOne() {
    Link stranger = Loopback.link("guess", 5, 3);
    Status refusal =
        validator.refusal(EndpointIdentity.of(stranger, Peer.sender(4), options).hello(), null);
    assertThat(refusal.getDescription())
        .isEqualTo(
            "picsou.link.id differs: sender 4 has guess, and the replica at this address belongs to another link");
  }

  @Test
  void anotherEpochIsRefused() {
    Wire.Hello hello = hello(Peer.sender(0));
    Wire.Hello newer =
        hello.toBuilder().setSending(hello.getSending().toBuilder().setEpoch(7)).build();
    assertRefused(
        newer,
        Status.Code.FAILED_PRECONDITION,
        "picsou.sending.epoch differs: 0 at receiver 1, 7 at sender 0");
  }

  @Test
  void aReplicaOutOfRangeIsRefused() {
    Wire.Hello third = hello(Peer.sender(0)).toBuilder().setReplica(3).build();
    assertRefused(third, Status.Code.INVALID_ARGUMENT, "cluster s has replicas 0 to 2");
    Wire.Hello negative = hello(Peer.sender(0)).toBuilder().setReplica(-1).build();
    assertRefused(negative, Status.Code.INVALID_ARGUMENT, "picsou.replica.id of the caller");
  }

  @Test
  void itsOwnReplicaIdIsRefused() {
    assertRefused(hello(Peer.receiver(1)), Status.Code.INVALID_ARGUMENT, "both ends is receiver 1");
  }

  @Test
  void aStreamWithoutHelloIsRefused() {
    assertRefused(
        Wire.Hello.getDefaultInstance(), Status.Code.FAILED_PRECONDITION, "version differs: 1 at");
  }
}
