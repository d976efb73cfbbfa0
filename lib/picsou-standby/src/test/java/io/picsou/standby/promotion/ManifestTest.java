package io.picsou.standby.promotion;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.LongRange;
import org.junit.jupiter.api.Test;

class ManifestTest {
  private static final long MAX = 999_999_999_999_999_999L;

  @Property(seed = "1")
  void isReadAsItWasWritten(@ForAll @LongRange(max = MAX) long number, @ForAll long sum) {
    Manifest manifest =
        new Manifest(number, number / 2, new Checksum(number / 3, sum), new Checksum(1, ~sum));
    assertThat(Manifest.decode(manifest.encode())).isEqualTo(manifest);
    Manifest counted =
        new Manifest(number, number / 2, number / 3, null, new Checksum(1, sum), sum < 0);
    assertThat(Manifest.decode(counted.encode())).isEqualTo(counted);
  }

  @Test
  void theVersionSaysWhetherThePlainKeysHaveAChecksum() {
    assertThat(Manifest.decode(copyFromUtf8("v1 fence=7 time=9 plain=2:1f leased=0:0")))
        .isEqualTo(new Manifest(7, 9, new Checksum(2, 31), Checksum.EMPTY));
    assertThat(Manifest.decode(copyFromUtf8("v2 fence=7 time=9 plain=2 leased=0:0")))
        .isEqualTo(new Manifest(7, 9, 2, null, Checksum.EMPTY, false));
    assertThat(Manifest.decode(copyFromUtf8("v1 fence=7 time=9 plain=2 leased=0:0"))).isNull();
  }

  @Property(seed = "1")
  void anyOtherValueIsNoManifest(@ForAll byte[] bytes) {
    assertThat(Manifest.decode(copyFromUtf8("v1 fence=").concat(ByteString.copyFrom(bytes))))
        .isNull();
  }

  @Test
  void aChecksumDependsOnWhereTheKeyEndsButNotOnTheOrder() {
    ByteString a = copyFromUtf8("a");
    ByteString aa = copyFromUtf8("aa");
    assertThat(Checksum.EMPTY.plus(a, aa)).isNotEqualTo(Checksum.EMPTY.plus(aa, a));
    assertThat(Checksum.EMPTY.plus(a, aa).plus(aa, a))
        .isEqualTo(Checksum.EMPTY.plus(aa, a).plus(a, aa))
        .isNotEqualTo(Checksum.EMPTY.plus(a, a).plus(aa, aa));
  }
}
