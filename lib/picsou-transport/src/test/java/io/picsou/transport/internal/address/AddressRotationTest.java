package io.picsou.transport.internal.address;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.transport.settings.HostPort;
import java.util.List;
import org.junit.jupiter.api.Test;

class AddressRotationTest {
  private static final HostPort A1 = new HostPort("a", 1);
  private static final HostPort A2 = new HostPort("a", 2);
  private static final HostPort B1 = new HostPort("b", 1);

  private final AddressRotation places = new AddressRotation();

  @Test
  void areTriedInTurnAndOnceARound() {
    places.begin(List.of(A1, A2, B1));
    assertThat(List.of(places.next(), places.next(), places.next())).containsExactly(A1, A2, B1);
    assertThat(places.isOver()).isTrue();
    assertThat(places.next()).isNull();
  }

  @Test
  void beginWhereThePeerWasLast() {
    places.begin(List.of(A1, A2, B1));
    places.next();
    places.next();
    places.found();
    assertThat(places.isOver()).as("the next search is a new round").isTrue();

    places.begin(List.of(A1, A2, B1));
    assertThat(List.of(places.next(), places.next(), places.next())).containsExactly(A2, A1, B1);

    places.found();
    places.begin(List.of(A1, A2));
    assertThat(places.next()).as("a place that is gone is not tried").isEqualTo(A1);
  }

  @Test
  void ofASilentHostAreLeftOut() {
    places.begin(List.of(A1, A2, B1));
    places.next();
    places.hostIsSilent();
    assertThat(places.next()).isEqualTo(B1);
  }
}
