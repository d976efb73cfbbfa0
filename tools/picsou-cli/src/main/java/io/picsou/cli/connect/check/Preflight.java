package io.picsou.cli.connect.check;

import io.picsou.cli.connect.pair.ConnectMirror;
import io.picsou.cli.connect.pair.ConnectorRole;
import io.picsou.cli.connect.pair.Side;
import io.picsou.cli.connect.pair.ConnectCluster;
import io.picsou.rsm.RsmException;
import io.picsou.runner.InvalidConfigurationException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Checks what a link needs of both sides, and changes nothing. Not thread-safe. */
public final class Preflight {
  private final Map<Side, ConnectCluster> workers;
  private final Map<Side, WorkerCheck> checked = new HashMap<>();
  private final Set<Finding> findings = new LinkedHashSet<>();
  private boolean unreachable;

  public Preflight(Map<Side, ConnectCluster> workers) {
    this.workers = workers;
  }

  /** Everything that was found so far, each once. */
  public List<Finding> findings() {
    return List.copyOf(findings);
  }

  /** Whether an error may be temporary. */
  public boolean sawUnreachableSide() {
    return unreachable;
  }

  /** Checks one direction. */
  public void check(ConnectMirror mirror) throws InterruptedException {
    for (Side side : List.of(mirror.from(), mirror.to())) {
      attempt(() -> checkConnect(mirror, side));
      attempt(() -> findings.addAll(EtcdCheck.run(mirror, side)));
    }
    WorkerCheck from = checked.get(mirror.from());
    WorkerCheck to = checked.get(mirror.to());
    String topic = mirror.topic(ConnectorRole.ETCD_SOURCE);
    if (from != null
        && to != null
        && from.sharesKafkaWith(to)
        && topic.equals(mirror.topic(ConnectorRole.PICSOU_SOURCE))) {
      findings.add(
          Finding.error(
              "both sides use topic %s of the same Kafka cluster. Name four different topics"
                  .formatted(topic)));
    }
  }

  private void checkConnect(ConnectMirror mirror, Side side) throws InterruptedException {
    ConnectCluster at = workers.get(side);
    at.connectors(); // fails if no worker responds, or the login is wrong
    if (!checked.containsKey(side)) {
      checked.put(side, new WorkerCheck(side, at));
    }
    List<Finding> ofWorkers = checked.get(side).findings();
    findings.addAll(ofWorkers);
    if (ofWorkers.stream().anyMatch(Finding::isError)) {
      return;
    }
    List<Finding> ofTopics = new ArrayList<>();
    for (ConnectorRole role : ConnectorRole.values()) {
      if (mirror.at(role).equals(side)) {
        AcceptedSettings negotiation = AcceptedSettings.with(at, mirror, role);
        findings.addAll(negotiation.findings(mirror, role));
        if (role.isSource()) {
          ofTopics.addAll(new TopicCheck(mirror, role, negotiation.settings()).run());
        }
      }
    }
    findings.addAll(ofTopics);
  }

  private interface Step {
    void run() throws InterruptedException;
  }

  /** A step that fails is a finding, and the others still run. */
  private void attempt(Step step) throws InterruptedException {
    try {
      step.run();
    } catch (RsmException e) {
      findings.add(Finding.error(e.getMessage()));
      unreachable |= e.retriable();
    } catch (InvalidConfigurationException e) {
      findings.add(Finding.error(e.getMessage()));
    }
  }
}
