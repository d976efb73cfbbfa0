package io.picsou.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.connect.sink.EtcdSinkConnector;
import io.picsou.connect.source.EtcdSourceConnector;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConnectorClassesTest {
  /** Has the simple name of another connector. */
  private abstract static class Other {
    abstract static class EtcdSourceConnector
        extends org.apache.kafka.connect.source.SourceConnector {}
  }

  @Test
  void aConnectorIsFoundByEveryNameThatAWorkerTakes() throws Exception {
    ConnectorClasses installed = ConnectorClasses.installed();
    for (String name :
        List.of("EtcdSource", "EtcdSourceConnector", EtcdSourceConnector.class.getName())) {
      assertThat(installed.find(name)).isEqualTo(EtcdSourceConnector.class);
    }
    assertThat(installed.find("EtcdSink")).isEqualTo(EtcdSinkConnector.class);
    String notInstalled = FakeConnectors.Source.class.getName();
    assertThat(installed.find(notInstalled)).isEqualTo(FakeConnectors.Source.class);
  }

  @Test
  void anUnknownNameListsTheInstalledConnectors() {
    assertThatThrownBy(() -> ConnectorClasses.installed().find("EtcdSauce"))
        .isInstanceOf(ClassNotFoundException.class)
        .hasMessageContaining("there is no class EtcdSauce")
        .hasMessageContaining(EtcdSourceConnector.class.getName());
  }

  @Test
  void anAmbiguousNameListsAllMatches() throws Exception {
    ConnectorClasses two =
        new ConnectorClasses(List.of(EtcdSourceConnector.class, Other.EtcdSourceConnector.class));
    assertThatThrownBy(() -> two.find("EtcdSource"))
        .isInstanceOf(ClassNotFoundException.class)
        .hasMessageContaining(EtcdSourceConnector.class.getName())
        .hasMessageContaining(Other.EtcdSourceConnector.class.getName());
    assertThat(two.find(EtcdSourceConnector.class.getName())).isEqualTo(EtcdSourceConnector.class);
  }
}
