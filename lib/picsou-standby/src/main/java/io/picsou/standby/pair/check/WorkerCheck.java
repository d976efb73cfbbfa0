package io.picsou.standby.pair.check;

import io.picsou.common.connect.PluginVersion;
import io.picsou.standby.pair.model.ConnectCluster;
import io.picsou.standby.pair.model.ConnectorType;
import io.picsou.standby.pair.model.PairSide;
import io.picsou.standby.pair.rest.ConnectClient;
import io.picsou.standby.pair.rest.ConnectClient.Request;
import io.picsou.standby.pair.rest.RestResponse;
import io.picsou.standby.pair.rest.UnreachableException;
import io.picsou.standby.pair.rest.WorkerAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks the Kafka version and the plugins of each worker of a side. A task may run on any. */
final class WorkerCheck {
  private static final Pattern VERSION = Pattern.compile("(\\d{1,4})\\.(\\d{1,4}).*");

  private final PairSide side;
  private final List<Finding> findings = new ArrayList<>();
  private final Set<String> kafkaClusters = new TreeSet<>();

  private boolean hasKafka4;

  WorkerCheck(PairSide side, ConnectCluster workers) throws InterruptedException {
    this.side = side;
    for (WorkerAddress address : side.addresses()) {
      String worker = side.name() + ": worker " + address;
      String outage = workers.unreachable().get(address);
      if (outage == null) {
        check(worker, workers.clientOf(List.of(address)));
      } else {
        addUnreachable(worker, outage);
      }
    }
    if (kafkaClusters.size() > 1) {
      findings.add(
          Finding.error(
              "%s: the workers use different Kafka clusters %s. List one Connect cluster in %s.workers"
                  .formatted(side.name(), kafkaClusters, side.name())));
    }
  }

  List<Finding> findings() {
    return findings;
  }

  /** Whether any worker is known to run Kafka 4 or later. */
  boolean hasKafka4() {
    return hasKafka4;
  }

  /** Whether both sides are known to use the same Kafka cluster. */
  boolean sharesKafkaWith(WorkerCheck other) {
    return !kafkaClusters.isEmpty() && kafkaClusters.equals(other.kafkaClusters);
  }

  private void check(String worker, ConnectClient client) throws InterruptedException {
    try {
      checkVersion(worker, get(client, "/").worker());
      RestResponse plugins = get(client, "/connector-plugins");
      if (plugins.plugins().isPresent()) {
        checkPlugins(worker, plugins.plugins().get());
      } else {
        findings.add(Finding.unknown(worker + " does not list its plugins: " + plugins.error()));
      }
    } catch (UnreachableException e) {
      addUnreachable(worker, e.getMessage());
    }
  }

  private static RestResponse get(ConnectClient client, String path)
      throws UnreachableException, InterruptedException {
    return client.retry(
        Request.get(path), ConnectCluster.OPTIONAL_TIMEOUT, response -> false, reason -> {});
  }

  private void addUnreachable(String worker, String reason) {
    findings.add(
        Finding.warning(
            "%s is unreachable (%s). Start it, or correct %s.workers"
                .formatted(worker, reason, side.name())));
  }

  private void checkVersion(String worker, RestResponse.Worker about) {
    if (!about.kafkaCluster().isEmpty()) {
      kafkaClusters.add(about.kafkaCluster());
    }
    String text = about.version();
    Matcher version = VERSION.matcher(text);
    if (!version.matches()) {
      findings.add(Finding.unknown(worker + " does not report its version. It needs Kafka 3.7"));
    } else if (isTooOld(Integer.parseInt(version.group(1)), Integer.parseInt(version.group(2)))) {
      findings.add(
          Finding.error("%s runs Kafka %s. Upgrade it to 3.7 or later".formatted(worker, text)));
    } else {
      findings.add(Finding.ok(worker + " runs Kafka " + text));
      // Confluent Platform 7 contains Kafka 3.
      int major = Integer.parseInt(version.group(1));
      hasKafka4 |= major >= 4 && major != 7;
    }
  }

  /**
   * Before Kafka 3.7 a connector cannot be created STOPPED. Confluent Platform reports its own
   * versions, from 5.0 on, of which 7.7 contains Kafka 3.7.
   */
  private static boolean isTooOld(int major, int minor) {
    return major < 3 || ((major == 3 || major == 7) && minor < 7);
  }

  private void checkPlugins(String worker, List<RestResponse.Plugin> plugins) {
    Set<String> versions = new TreeSet<>();
    Set<String> missing = new TreeSet<>();
    for (ConnectorType type : ConnectorType.values()) {
      var found = plugins.stream().filter(each -> each.type().equals(type.className())).toList();
      found.forEach(each -> versions.add(each.version()));
      if (found.isEmpty()) {
        missing.add(type.role().isSource() ? "picsou-connect-source" : "picsou-connect-sink");
      }
    }
    if (!missing.isEmpty()) {
      findings.add(
          Finding.error(
              "%s lacks the plugin %s. Unpack its archive into plugin.path and restart the worker"
                  .formatted(worker, String.join(" and ", missing))));
    } else if (versions.equals(Set.of(PluginVersion.current()))) {
      findings.add(Finding.ok(worker + " has the plugins, version " + PluginVersion.current()));
    } else {
      findings.add(
          Finding.warning(
              "%s has the plugins in version %s, and this command is %s. Install the same version"
                  .formatted(worker, String.join(" and ", versions), PluginVersion.current())));
    }
  }
}
