package io.picsou.common;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import java.net.InetAddress;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DirectResolverTest {
  @Test
  void successiveLookUpsStartAtEachAddressOfThePreferredFamily() {
    InetAddress[] found =
        Stream.of("127.0.0.2", "::1", "127.0.0.1", "127.0.0.3")
            .map(InetAddresses::forString)
            .toArray(InetAddress[]::new);

    assertThat(IntStream.range(0, 3).mapToObj(i -> DirectResolver.rotated(found, i)))
        .allSatisfy(all -> assertThat(all).containsExactlyInAnyOrder(found).endsWith(found[1]))
        .extracting(all -> all.get(0).getHostAddress())
        .containsExactly("127.0.0.1", "127.0.0.2", "127.0.0.3");
  }
}
