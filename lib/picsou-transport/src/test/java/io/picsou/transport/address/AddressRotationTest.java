package io.picsou.transport.address;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.common.HostPort;
import java.util.List;
import org.junit.jupiter.api.Test;

class AddressRotationTest {
  private static final DialTarget A1 = DialTarget.of(new HostPort("a", 1));
  private static final DialTarget A2 = DialTarget.of(new HostPort("a", 2));
  private static final DialTarget B1 = DialTarget.of(new HostPort("b", 1));

  private final AddressRotation rotation = new AddressRotation();

  @Test
  void triesEachAddressOncePerRound() {
    rotation.begin(List.of(A1, A2, B1));
    assertThat(List.of(rotation.next(), rotation.next(), rotation.next()))
        .containsExactly(A1, A2, B1);
    assertThat(rotation.isOver()).isTrue();
    assertThat(rotation.next()).isNull();
  }

  @Test
  void startsWhereThePeerWasLastFound() {
    rotation.begin(List.of(A1, A2, B1));
    rotation.next();
    rotation.next();
    rotation.found();
    assertThat(rotation.isOver()).as("the next search is a new round").isTrue();

    rotation.begin(List.of(A1, A2, B1));
    assertThat(List.of(rotation.next(), rotation.next(), rotation.next()))
        .containsExactly(A2, A1, B1);

    rotation.found();
    rotation.begin(List.of(A1, A2));
    assertThat(rotation.next()).as("a removed address is not tried").isEqualTo(A1);
  }

  @Test
  void anUnresponsivePortDoesNotHideTheOthersOfItsHostForever() {
    for (DialTarget expected : List.of(A1, A2, A1)) {
      rotation.begin(List.of(A1, A2));
      assertThat(rotation.next()).isEqualTo(expected);
      rotation.skipCurrentHost();
    }
  }

  @Test
  void anUnresponsiveNameHidesNeitherOtherNamesNorItsOtherAddresses() {
    DialTarget otherName = new DialTarget(B1.address(), "10.0.0.1");
    DialTarget otherAddress = new DialTarget(A1.address(), "10.0.0.2");
    rotation.begin(List.of(new DialTarget(A1.address(), "10.0.0.1"), otherName, otherAddress));
    rotation.next();
    rotation.skipCurrentHost();
    assertThat(List.of(rotation.next(), rotation.next())).containsExactly(otherName, otherAddress);
  }

  @Test
  void skipsTheOtherPortsOfAnUnresponsiveHost() {
    rotation.begin(List.of(A1, A2, B1));
    rotation.next();
    rotation.skipCurrentHost();
    assertThat(rotation.next()).isEqualTo(B1);
  }

  @Test
  void triesAHostThatFellSilentLastUntilThePeerIsFound() {
    rotation.begin(List.of(A1, A2, B1));
    rotation.next();
    rotation.found();
    rotation.fellSilent();
    rotation.begin(List.of(A1, A2, B1));
    assertThat(List.of(rotation.next(), rotation.next())).containsExactly(B1, A1);
    rotation.found();
    rotation.begin(List.of(A1, A2, B1));
    assertThat(rotation.next()).isEqualTo(A1);
  }
}
