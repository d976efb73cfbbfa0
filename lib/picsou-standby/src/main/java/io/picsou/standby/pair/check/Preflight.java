package io.picsou.standby.pair.check;

import io.picsou.log.digest.DigestService;
import io.picsou.rsm.RsmException;
import io.picsou.runner.InvalidConfigurationException;
import io.picsou.standby.pair.model.ConnectCluster;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.EtcdConnection;
import io.picsou.standby.pair.model.PairKind;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.PairSide;
import io.picsou.standby.pair.rest.RegisteredConnector;
import io.picsou.transport.config.LinkKeys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Checks what a link needs of both sides, and changes nothing. Not thread-safe. */
public final class Preflight {
  private final Map<PairSide, ConnectCluster> workers;
  private final Function<PairSide, EtcdConnection> etcd;
  private final Precedents precedents;
  private final Map<PairSide, WorkerCheck> checked = new HashMap<>();
  private final Set<Finding> findings = new LinkedHashSet<>();
  private boolean unreachable;

  public Preflight(
      Map<PairSide, ConnectCluster> workers,
      Function<PairSide, EtcdConnection> etcd,
      Precedents precedents) {
    this.precedents = precedents;
    this.etcd = etcd;
    this.workers = workers;
  }

  /** Returns the findings so far, without duplicates. */
  public List<Finding> findings() {
    return List.copyOf(findings);
  }

  /** Returns true if a side was unreachable, so that a retry may succeed. */
  public boolean sawUnreachableSide() {
    return unreachable;
  }

  /** Returns the sides whose workers have answered. */
  public Set<PairSide> sidesWithWorkers() {
    return Set.copyOf(checked.keySet());
  }

  /** Checks one direction. */
  public void check(PairLink link) throws InterruptedException {
    boolean hasEtcd = link.pair().kind() == PairKind.ETCD;
    link.to().gatewayWarning().map(Finding::warning).ifPresent(findings::add);
    for (PairSide side : List.of(link.from(), link.to())) {
      attempt(() -> checkConnect(link, side));
      if (hasEtcd) {
        attempt(() -> findings.addAll(EtcdCheck.run(link, side, etcd.apply(side))));
      }
    }
    if (hasEtcd && !unreachable) {
      attempt(() -> checkStandby(link));
    }
    findings.addAll(LinkEndsCheck.findings(link));
    findings.addAll(new TlsCheck(link).run());
    WorkerCheck from = checked.get(link.from());
    WorkerCheck to = checked.get(link.to());
    String topic = link.topic(ConnectorRole.READER);
    if (from != null
        && to != null
        && from.sharesKafkaWith(to)
        && topic.equals(link.topic(ConnectorRole.RECEIVER))) {
      findings.add(
          Finding.error(
              "both sides use topic %s of the same Kafka cluster. Name different topics"
                  .formatted(topic)));
    }
  }

  private void checkStandby(PairLink link) throws InterruptedException {
    try {
      findings.addAll(new StandbyCheck(link, etcd).beforeFirstCopy());
    } catch (RsmException e) {
      findings.add(
          Finding.unknown(
              "%s: whether it could be promoted (%s)".formatted(link.to(), e.getMessage())));
    }
  }

  private void checkConnect(PairLink link, PairSide side) throws InterruptedException {
    ConnectCluster cluster = workers.get(side);
    // This fails if no worker responds, or the login is wrong.
    Map<String, RegisteredConnector> registered = cluster.connectors();
    if (!checked.containsKey(side)) {
      checked.put(side, new WorkerCheck(side, cluster));
    }
    List<Finding> ofWorkers = checked.get(side).findings();
    findings.addAll(ofWorkers);
    if (ofWorkers.stream().anyMatch(Finding::isError)) {
      return;
    }
    List<Finding> ofTopics = new ArrayList<>();
    for (ConnectorRole role : ConnectorRole.values()) {
      if (link.sideOf(role).equals(side)) {
        AcceptedSettings accepted = AcceptedSettings.negotiate(cluster, link, role, precedents);
        List<Finding> ofSettings = new ArrayList<>(accepted.findings(link, role));
        if (LinkEndsCheck.lacksTls(link)) {
          // The workers repeat that long message for each end.
          ofSettings.removeIf(each -> each.text().contains(LinkKeys.CREATE_SECRET));
        }
        findings.addAll(ofSettings);
        if (accepted.errors().isEmpty() && lacksReports(cluster, link, role, accepted.settings())) {
          findings.add(
              Finding.error(
                  "%s: not all workers can report on log files. They need the plugins of this command's release, and a gateway must allow /connector-plugins"
                      .formatted(side)));
        }
        if (role.isSource()) {
          ofTopics.addAll(new TopicCheck(link, role, accepted.settings()).run());
          String inUse = TopicReplication.topicInUse(link, role, registered.get(link.name(role)));
          ofTopics.addAll(TopicReplication.of(link, role, accepted.settings(), inUse).findings());
        } else {
          findings.addAll(
              ConsumerCheck.findings(
                  link, role, accepted.settings(), checked.get(side).hasKafka4()));
        }
      }
    }
    findings.addAll(ofTopics);
  }

  /** Plugins without these reports would also copy a log without a vote. */
  private static boolean lacksReports(
      ConnectCluster cluster, PairLink link, ConnectorRole role, Map<String, String> settings)
      throws InterruptedException {
    Map<String, String> probe = new HashMap<>(settings);
    probe.put(DigestService.SETTING, "");
    return link.type(role).accepts(DigestService.SETTING)
        && !cluster.allAccept(link.name(role), probe, /* ifHidden= */ false);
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
