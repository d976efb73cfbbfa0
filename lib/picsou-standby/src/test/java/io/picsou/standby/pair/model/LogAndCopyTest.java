package io.picsou.standby.pair.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.common.GeneratedLinkId;
import io.picsou.standby.pair.check.Tuning;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogAndCopyTest {
  private static final String FILE =
      """
      west.workers=w
      west.log.path=/log/{replica}
      east.workers=e
      east.copy.path=/copy/{replica}
      rsm.replicas=3
      """;

  @TempDir private Path directory;

  private PairLink link(String lines) throws IOException {
    Path file = Files.writeString(directory.resolve("pair"), FILE + lines.replace(' ', '\n'));
    return Pair.read(file).logFiles().orElseThrow().newLink();
  }

  @Test
  void theDefaultsAreAVoteAndPackedLines() throws IOException {
    PairLink link = link("file.rotated.pattern=/log/{replica}* east.rsm.replicas=2");

    assertThat(link.name(ConnectorRole.READER)).isEqualTo("west-to-east-reader");
    assertThat(link.settings(ConnectorRole.READER))
        .containsEntry("file.path", "/log/{replica}")
        .containsEntry("file.format", "lines")
        .containsEntry("file.rotated.pattern", "/log/{replica}*")
        .containsEntry("records.packed", "true")
        .containsEntry("tasks.max", "3");
    assertThat(link.settings(ConnectorRole.WRITER))
        .containsEntry("file.path", "/copy/{replica}")
        .containsEntry("rsm.replicas", "2")
        .doesNotContainKey("file.rotated.pattern");
    assertThat(GeneratedLinkId.parse(link.id())).as("the form that turns the vote off").isEmpty();
    assertThat(Tuning.all(link, ConnectorRole.SENDER)).doesNotContainKey(PairLink.ACK_QUORUM);
  }

  @Test
  void theCertificatesOfTheSidesFitALinkOfAnyName() throws IOException {
    PairLink link = link("name=orders");

    assertThat(link.name(ConnectorRole.SENDER)).isEqualTo("orders-sender");
    assertThat(link.settings(ConnectorRole.SENDER))
        .containsEntry("picsou.sending.cluster", "west")
        .containsEntry("picsou.receiving.cluster", "east");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "file.fromat=lines | did you mean file.format?",
        "west.file.path=/x | name the log in log.path",
        "east.log.path=/x | one side needs log.path",
        "east.copy.path= | one side needs log.path",
        "log.path=/x | put the name of a side before it",
        "east.copy.path=/copy | each replica needs a copy of its own",
        "rsm.replicas=three | is not a number",
        "name=a/b | letters, digits",
        "west.file.format=records | applies to both sides",
        "east.file.rotated.pattern=/x* | set it for west instead",
        "west.picsou.receiving.places=e:7200 | set it for east instead",
        "west.etcd.endpoints=a:1 | none of the pair's connectors",
        "command.manifests.directory=out | only a pair of etcd clusters",
        "east.workers=w east.copy.path=/log/{replica} | the same file"
      })
  void aMistakeIsNamed(String lines, String message) {
    assertThatThrownBy(() -> link(lines)).hasMessageContaining(message);
  }
}
