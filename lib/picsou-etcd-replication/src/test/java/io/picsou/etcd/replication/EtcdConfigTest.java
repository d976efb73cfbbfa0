package io.picsou.etcd.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.replication.read.EtcdLogReader;
import io.picsou.etcd.replication.read.EtcdOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EtcdConfigTest {

  @Test
  void takesEndpointsInEveryForm() {
    EtcdConfig config =
        EtcdConfig.of(Map.of("etcd.endpoints", "prod_etcd:1,http://[::1]:2 ,, HTTP://C:3/,"));
    assertThat(config.endpoints())
        .containsExactly("http://prod_etcd:1", "http://[::1]:2", "http://c:3");
    assertThat(EtcdConfig.of(Map.of("etcd.endpoints", "https://a:1")).endpoints())
        .containsExactly("https://a:1");
  }

  @Test
  void anExtraCommaDoesNotSelectAllKeys() {
    KeyIntervals carried = carried("app/,", ",app/tmp/,");
    assertThat(carried)
        .isEqualTo(
            KeyIntervals.ofPrefixes(List.of(EtcdClient.bytes("app/")))
                .without(EtcdClient.bytes("app/tmp/")));
  }

  private static KeyIntervals carried(String include, String exclude) {
    return EtcdConfig.of(
            Map.of(
                "etcd.endpoints", "a:1",
                "etcd.include.prefixes", include,
                "etcd.exclude.prefixes", exclude))
        .replicatedKeys();
  }

  @Test
  void replicatesAllKeysByDefault() {
    assertThat(carried("", "")).isEqualTo(KeyIntervals.ALL);
  }

  @Test
  void includesByPrefixAndExcludesFromThat() {
    KeyIntervals carried = carried("app/,ä", "app/tmp");
    assertThat(List.of("app/1", "ä1", "app", "other", "app/tmp/1"))
        .filteredOn(key -> carried.contains(EtcdClient.bytes(key)))
        .containsExactly("app/1", "ä1");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "etcd.endpoints||etcd.endpoints",
        "etcd.endpoints|a|etcd.endpoints",
        "etcd.endpoints|a:0|etcd.endpoints",
        "etcd.endpoints|a:70000|etcd.endpoints",
        "etcd.endpoints|ftp://a:1|etcd.endpoints",
        "etcd.endpoints|http://a:1/x|etcd.endpoints",
        "etcd.endpoints|http://a b:1|etcd.endpoints",
        "etcd.endpoints|http://a:1,https://b:1|etcd.endpoints",
        "etcd.endpoints|,|etcd.endpoints",
        "etcd.endpoints|http://me:secret@a:1|etcd.user",
        "etcd.include.prefixes|,|remove them",
        "etcd.exclude.prefixes|,|remove them",
        "etcd.base.revision|0|etcd.base.revision",
        "etcd.on.compaction|skip|etcd.on.compaction",
        "etcd.catchup.streams|65|etcd.catchup.streams",
        "etcd.txn.max.ops|15|etcd.txn.max.ops",
        "etcd.password|secret|etcd.user",
        "etcd.ssl.ca.path|/no/such/file|https",
        "etcd.ssl.truststore.location|/no/such/file|https",
        "etcd.ssl.keystore.password|secret|etcd.ssl.keystore.location",
        "etcd.ssl.key.path|/no/such/file|https",
        "etcd.retry.backoff.max.ms|1|etcd.retry.backoff.ms",
      })
  void namesTheKeyThatIsWrong(String key, String value, String named) {
    Map<String, String> settings = new HashMap<>(Map.of("etcd.endpoints", "http://a:1"));
    settings.put(key, value == null ? "" : value);
    assertThatThrownBy(() -> EtcdConfig.of(settings))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(key)
        .hasMessageContaining(named)
        .hasMessageNotContaining("secret");
  }

  @Test
  void namesACertificateFileThatIsMissing() {
    Map<String, String> settings =
        Map.of("etcd.endpoints", "https://a:1", "etcd.ssl.ca.path", "/no/such/file");
    assertThatThrownBy(() -> EtcdConfig.of(settings))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("etcd.ssl.ca.path")
        .hasMessageContaining("/no/such/file");
  }

  @Test
  void aReaderTakesOneMember() {
    EtcdConfig config = EtcdConfig.of(Map.of("etcd.endpoints", "a:1,b:1"));
    assertThatThrownBy(() -> EtcdLogReader.open(config, EtcdOffset.START))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("exactly one");
  }

  @Test
  void everySettingIsDocumented() {
    ConfigDef def =
        EtcdConfig.defineApplier(
            EtcdConfig.defineReader(EtcdConfig.defineConnection(new ConfigDef())));
    assertThat(def.configKeys().values())
        .isNotEmpty()
        .allSatisfy(key -> assertThat(key.documentation).as(key.name).endsWith("."));
    assertThat(def.configKeys().get("etcd.password").type).isEqualTo(ConfigDef.Type.PASSWORD);
  }
}
