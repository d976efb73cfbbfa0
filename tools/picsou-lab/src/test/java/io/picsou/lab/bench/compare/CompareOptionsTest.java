package io.picsou.lab.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.lab.bench.compare.ClusterOptions.Preset;
import io.picsou.lab.bench.compare.ClusterOptions.ThresholdOptions;
import io.picsou.lab.bench.compare.CompareOptions.Hosting;
import io.picsou.lab.bench.compare.CompareOptions.Limits;
import io.picsou.lab.bench.compare.CompareOptions.Source;
import io.picsou.lab.bench.compare.CompareOptions.Target;
import io.picsou.lab.bench.compare.CompareOptions.Timing;
import io.picsou.lab.bench.compare.CompareOptions.Workload;
import io.picsou.lab.bench.replica.FaultMode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CompareOptionsTest {
  private static final Limits SLOW = new Limits(100, 0, 0);

  private static CompareOptions options(
      List<String> systems, FaultMode faults, Hosting hosting, Map<String, String> settings) {
    ThresholdOptions thresholds = new ThresholdOptions(Preset.CRASH, null, null);
    ClusterOptions clusters = new ClusterOptions(4, 4, List.of(), thresholds, faults, false);
    return new CompareOptions(
        systems,
        clusters,
        new Workload(100, Source.GENERATOR, 0, false),
        new Timing(1, 1, 1),
        hosting,
        settings);
  }

  private static Hosting hosting(boolean each, Limits limits, String bootstrap) {
    return new Hosting(each, List.of(), limits, bootstrap);
  }

  private static CompareOptions of(Hosting hosting) {
    return options(Contenders.names(), FaultMode.CORRECT, hosting, Map.of());
  }

  @Test
  void everySystemHasItsSettings() {
    Map<String, String> settings =
        Map.of("picsou.phi", "0", "linger.ms", "5", "buffer.bytes", "1", "kafka.acks.x", "1");
    options(Contenders.names(), FaultMode.CORRECT, hosting(false, Limits.NONE, null), settings)
        .check();
  }

  @Test
  void anUnknownSettingIsRejected() {
    CompareOptions wrong =
        options(
            Contenders.names(),
            FaultMode.CORRECT,
            hosting(false, Limits.NONE, null),
            Map.of("phi", "0"));
    assertThatThrownBy(wrong::check).hasMessage("--set: there is no setting phi");
  }

  @Test
  void theTopicIsNotForUsersToSet() {
    CompareOptions wrong =
        options(
            Contenders.names(),
            FaultMode.CORRECT,
            hosting(false, Limits.NONE, null),
            Map.of("topic", "mine"));
    assertThatThrownBy(wrong::check).hasMessage("--set: there is no setting topic");
  }

  @Test
  void kafkaCannotRunWithCrashes() {
    Hosting local = hosting(false, Limits.NONE, null);
    assertThatThrownBy(options(List.of("KAFKA"), FaultMode.CRASHED, local, Map.of())::check)
        .hasMessageContaining("nobody else publishes their share");
    options(Contenders.tolerating(FaultMode.CRASHED), FaultMode.CRASHED, local, Map.of()).check();
    assertThat(Contenders.tolerating(FaultMode.CORRECT)).contains("KAFKA");
  }

  @Test
  void aShapedNetworkNeedsSeparateProcessesAndNewBrokers() {
    of(hosting(true, SLOW, null)).check();
    assertThatThrownBy(of(hosting(false, SLOW, null))::check)
        .hasMessage("a shaped network needs --processes each");
    assertThatThrownBy(of(hosting(true, SLOW, "host:9092"))::check)
        .hasMessageContaining("--bootstrap");
    assertThatThrownBy(of(hosting(true, new Limits(-1, 0, 0), null))::check)
        .hasMessageContaining("nic-mbit");
  }

  private static CompareOptions between(Workload workload, boolean duplex, Limits limits) {
    ThresholdOptions thresholds = new ThresholdOptions(Preset.CRASH, null, null);
    return new CompareOptions(
        Contenders.names(),
        new ClusterOptions(5, 5, List.of(), thresholds, FaultMode.CORRECT, duplex),
        workload,
        new Timing(1, 1, 1),
        hosting(limits.shaped(), limits, null),
        Map.of());
  }

  private static Workload workload(Source source, boolean durable, Target target) {
    return new Workload(100, source, 0, durable, target);
  }

  @Test
  void etcdGoesToEtcdOrToLogs() {
    Workload mirror = workload(Source.ETCD, true, Target.ETCD);
    between(mirror, false, Limits.NONE).check();
    between(workload(Source.ETCD, false, Target.LOG), true, Limits.NONE).check();
    between(workload(Source.ETCD, true, Target.RECONCILE), true, Limits.NONE).check();
  }

  @Test
  void etcdOnAShapedNetworkNeedsAControlNamespace() {
    Workload mirror = workload(Source.ETCD, true, Target.ETCD);
    between(mirror, false, SLOW).check();
    between(workload(Source.ETCD, true, Target.RECONCILE), true, SLOW).check();

    assertThat(between(mirror, false, SLOW).needsControlNamespace()).isTrue();
    assertThat(between(mirror, false, Limits.NONE).needsControlNamespace()).isFalse();
    assertThat(of(hosting(true, SLOW, null)).needsControlNamespace()).isFalse();
  }

  private static void assertRefused(CompareOptions options, String why) {
    assertThatThrownBy(options::check)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(why);
  }

  @Test
  void optionsThatConflictWithEtcdAreRejected() {
    Limits none = Limits.NONE;
    Workload mirror = workload(Source.ETCD, true, Target.ETCD);
    Workload shared = workload(Source.ETCD, true, Target.RECONCILE);
    assertRefused(between(workload(Source.FILE, true, Target.ETCD), false, none), "--source etcd");
    assertRefused(between(workload(Source.ETCD, false, Target.ETCD), false, none), "durable");
    assertRefused(between(mirror, true, none), "copies of each other");
    assertRefused(between(shared, false, none), "needs --duplex");

    Workload tiny = new Workload(15, Source.ETCD, 0, true, Target.RECONCILE);
    assertRefused(between(tiny, true, none), "16 or more");
  }

  @Test
  void brokersAreInTheReceiversRegion() {
    assertThat(Sites.shape(of(hosting(true, SLOW, null))).regions())
        .containsExactly(
            List.of("A0", "A1", "A2", "A3"),
            List.of("B0", "B1", "B2", "B3", "kafka0", "kafka1", "kafka2"));
  }
}
