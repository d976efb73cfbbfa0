package io.picsou.standby.pair.control;

import static io.picsou.standby.pair.model.ConnectorRole.READER;
import static io.picsou.standby.pair.model.ConnectorRole.RECEIVER;
import static io.picsou.standby.pair.model.ConnectorRole.SENDER;
import static io.picsou.standby.pair.model.ConnectorRole.WRITER;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.picsou.etcd.replication.drain.DrainResponder;
import io.picsou.etcd.replication.records.DrainReport;
import io.picsou.standby.pair.check.Tuning;
import io.picsou.standby.pair.model.ConnectCluster;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.FakeTime;
import io.picsou.standby.pair.model.Pair;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.PairSide;
import io.picsou.standby.pair.model.ProgressOutput;
import io.picsou.standby.pair.rest.ConnectClient.Request;
import io.picsou.standby.pair.rest.RestResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The workers, topics and clusters of one link from a to b, without sockets. An entry is its
 * sequence number. An assertion fails if a real task would fail, or if an entry is lost. The sink
 * works only while the command sleeps, or in {@link #settle}, so a drain that ends early is
 * noticed.
 */
final class LinkModel implements StandbyAccess {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String ID = "a-to-b-1";

  private final Map<ConnectorRole, Map<String, String>> settings =
      new EnumMap<>(ConnectorRole.class);
  private final Set<ConnectorRole> running = EnumSet.allOf(ConnectorRole.class);
  private final Map<ConnectorRole, Map<String, Long>> offsets = new EnumMap<>(ConnectorRole.class);
  private final Map<String, List<TreeSet<Long>>> topics = new HashMap<>();
  private final Set<String> deadMembers = new TreeSet<>();
  private final List<String> output = new ArrayList<>();
  private Predicate<Map<String, String>> failsSink = sink -> false;
  private boolean isCut;
  private boolean blocksStops;
  private String forbiddenMethod = "";

  /** The topics that have lost records, and so may have gaps. */
  private final Set<String> damaged = new TreeSet<>();

  /** The last state of each instance whose worker is lost. It creates no tasks. */
  private final Map<ConnectorRole, String> orphans = new EnumMap<>(ConnectorRole.class);

  private final Set<ConnectorRole> unassigned = EnumSet.noneOf(ConnectorRole.class);

  /** Connectors whose tasks appear to run on a worker that has returned without them. */
  private final Set<ConnectorRole> phantoms = EnumSet.noneOf(ConnectorRole.class);

  /** Orphans that were resumed, and would start if their worker returned. */
  private final Set<ConnectorRole> resumedOrphans = EnumSet.noneOf(ConnectorRole.class);

  private final Set<ConnectorRole> deleted = EnumSet.noneOf(ConnectorRole.class);
  private final Map<String, JsonNode> backups = new TreeMap<>();

  /** The offsets that sources report until they stop or restart. */
  private final Map<ConnectorRole, Map<String, Long>> flushed = new EnumMap<>(ConnectorRole.class);

  private final FakeTime time = new FakeTime(this::tick);
  private final Map<Integer, DrainReport> reports = new TreeMap<>();

  /** Until when no task can read a partition of the standby's topic. */
  private final Map<Integer, Duration> offlineUntil = new HashMap<>();

  /** The requests that need Connect's leader or its config topic. */
  private final List<String> slowRequests = new ArrayList<>();

  /** When the workers first know of a connector that was created. */
  private final Map<ConnectorRole, Duration> listedAt = new EnumMap<>(ConnectorRole.class);

  private Duration listingDelay = Duration.ZERO;
  private boolean canReport = true;
  private boolean hasMetrics = true;
  private boolean hasHeartbeats;

  private Runnable afterChange = () -> {};
  private int changes;
  private long head;
  private long checkpoint;
  private long received;
  private long newTopicAt = -1;

  /** Starts a link with the settings of a pair file. */
  LinkModel(Map<String, String> file) {
    for (ConnectorRole role : ConnectorRole.values()) {
      settings.put(role, link(file).settings(role));
      settings.get(role).putAll(Tuning.all(link(file), role));
      offsets.put(role, new TreeMap<>());
    }
  }

  /** Returns the link as a pair file describes it. */
  static PairLink link(Map<String, String> file) {
    Map<String, String> common = new TreeMap<>(file);
    common.keySet().removeIf(key -> key.matches("[ab]\\..*"));
    List<PairSide> sides = List.of(side("a", file), side("b", file));
    return new PairLink(
        new Pair("pair", sides, common), sides.get(0), sides.get(1), ID, 0, 0, false);
  }

  private static PairSide side(String name, Map<String, String> file) {
    Map<String, String> own = new TreeMap<>(Map.of("workers", "worker-" + name));
    file.forEach((key, value) -> {
      if (key.startsWith(name + ".")) {
        own.put(key.substring(2), value);
      }
    });
    return new PairSide(name, own);
  }

  PairWorkers workers(PairLink link) {
    Map<PairSide, ConnectCluster> clusters = new HashMap<>();
    for (PairSide side : link.pair().sides()) {
      clusters.put(side, new ConnectCluster(side, (request, limit) -> answer(link, request)));
    }
    return new PairWorkers(
        clusters,
        side -> {
          throw new AssertionError("the model has no etcd");
        },
        new ProgressOutput(output::add, time));
  }

  Reconciler reconciler(PairLink link) {
    return new Reconciler(workers(link), link, new ProgressOutput(output::add, time), time);
  }

  Duration now() {
    return time.now();
  }

  List<String> slowRequests() {
    return slowRequests;
  }

  boolean runs(ConnectorRole role) {
    return running.contains(role);
  }

  void expireReceived() {
    topics.get(topic(WRITER)).forEach(Set::clear);
  }

  /** All partitions of a source's topic lose the entries after one. */
  void loseEntriesAfter(ConnectorRole source, long entry) {
    damaged.add(topic(source));
    topics
        .getOrDefault(topic(source), List.of())
        .forEach(each -> each.tailSet(entry, false).clear());
  }

  void deleteTopic(ConnectorRole source) {
    damaged.add(topic(source));
    topics.remove(topic(source));
  }

  void loseOffsets(ConnectorRole source) {
    running.remove(source);
    offsets.get(source).clear();
  }

  void loseConnector(ConnectorRole role) {
    loseOffsets(role);
    deleted.add(role);
  }

  void forbid(String method) {
    forbiddenMethod = method;
  }

  void delayListing(Duration delay) {
    listingDelay = delay;
  }

  private boolean isUnlisted(ConnectorRole role) {
    return now().compareTo(listedAt.getOrDefault(role, Duration.ZERO)) < 0;
  }

  void turnReportsOff() {
    canReport = false;
    settings(WRITER).put(DrainResponder.SETTING, "false");
  }

  void hideMetrics() {
    hasMetrics = false;
  }

  void sendHeartbeats() {
    hasHeartbeats = true;
  }

  void takeOffline(int partition, Duration period) {
    offlineUntil.put(partition, now().plus(period));
  }

  void addConnector(String name, Map<String, String> config) {
    backups.put(name, JSON.valueToTree(config));
  }

  @Override
  public long checkpoint() {
    return checkpoint;
  }

  @Override
  public void recordNewTopic() {
    newTopicAt = checkpoint;
  }

  @Override
  public boolean hasUnusedTopic() {
    return newTopicAt == checkpoint;
  }

  @Override
  public void requestReports() {
    reports.clear();
  }

  @Override
  public Map<Integer, DrainReport> reports() {
    return Map.copyOf(reports);
  }

  /** The sink applies a few entries, and reports the partitions that it has finished. */
  private void tick() {
    if (hasHeartbeats) {
      head++;
    }
    read();
    deliver(head);
    apply(checkpoint + 4);
    // Without a topic, no task has a partition to report on.
    boolean answers = canReport && sinkWorks() && topics.containsKey(topic(WRITER));
    for (int index = 0; answers && index < tasks(WRITER); index++) {
      if (reports.getOrDefault(index, DrainReport.READING).state() != DrainReport.State.END) {
        reports.put(index, report(index));
      }
    }
  }

  private DrainReport report(int index) {
    if (!isOnline(index)) {
      return DrainReport.READING;
    }
    if (!hasMetrics) {
      return new DrainReport(DrainReport.State.UNMEASURED, 0);
    }
    // A task may report entries that another one has yet to apply.
    return receivedIn(index).isEmpty()
        ? new DrainReport(DrainReport.State.EMPTY, 0)
        : new DrainReport(DrainReport.State.END, receivedIn(index).last());
  }

  private NavigableSet<Long> receivedIn(int index) {
    return topics.containsKey(topic(WRITER))
        ? topics.get(topic(WRITER)).get(index)
        : new TreeSet<>();
  }

  private boolean isOnline(int index) {
    return now().compareTo(offlineUntil.getOrDefault(index, Duration.ZERO)) >= 0;
  }

  private boolean sinkWorks() {
    return running.contains(WRITER)
        && !failsSink.test(settings.get(WRITER))
        && !deadMembers.containsAll(endpoints(WRITER));
  }

  private void apply(long limit) {
    while (sinkWorks()
        && checkpoint < limit
        && IntStream.range(0, tasks(WRITER))
            .anyMatch(index -> isOnline(index) && receivedIn(index).contains(checkpoint + 1))) {
      checkpoint++;
    }
  }

  List<String> output() {
    return output;
  }

  /** The number of requests that have changed a connector. */
  int changes() {
    return changes;
  }

  /** Sets what happens after such a request, before its response. */
  void afterChange(Runnable action) {
    afterChange = action;
  }

  /** Removes a member from its etcd cluster. */
  void kill(String endpoint) {
    deadMembers.add(endpoint);
  }

  void loseInstance(ConnectorRole role) {
    orphans.put(role, running.contains(role) ? "RUNNING" : "STOPPED");
  }

  boolean isOrphaned(ConnectorRole role) {
    return orphans.containsKey(role);
  }

  /** One receiver writes and acknowledges all entries, and dies before it commits its offset. */
  void receiveWithoutCommit(int replica) {
    while (offset(RECEIVER, replica) < head) {
      received = append(RECEIVER, replica);
    }
    offsets.get(RECEIVER).remove(partition(replica));
  }

  /** The source commits no further offset while it runs. */
  void delayCommits(ConnectorRole source) {
    flushed.put(source, new TreeMap<>(offsets.get(source)));
  }

  /** All tasks of the source crash, and resume at the offsets of {@link #delayCommits}. */
  void crash(ConnectorRole source) {
    offsets.put(source, flushed.remove(source));
  }

  void returnWithoutTasks(ConnectorRole role) {
    running.remove(role);
    phantoms.add(role);
  }

  boolean wouldStart(ConnectorRole orphan) {
    return resumedOrphans.contains(orphan);
  }

  Set<String> backups() {
    return backups.keySet();
  }

  void loseTasks(ConnectorRole role) {
    if (running.remove(role)) {
      unassigned.add(role);
    }
  }

  /** Makes the etcd sink fail as long as it has a setting. */
  void failSinkWith(String key, String value) {
    failsSink = sink -> value.equals(sink.get(key));
  }

  /** Cuts or restores the network between the sides. */
  void setCut(boolean cut) {
    isCut = cut;
  }

  long head() {
    return head;
  }

  /** The last entry that any receiver has ever acknowledged. */
  long received() {
    return received;
  }

  Map<String, String> settings(ConnectorRole role) {
    return settings.get(role);
  }

  Set<String> offsetPartitions(ConnectorRole role) {
    return offsets.get(role).keySet();
  }

  /**
   * No stop is answered. A minute passes in that request, and Connect restarts the sink's tasks.
   */
  void blockStops() {
    blocksStops = true;
  }

  /** The lock keeps the command from observing the model while a blocked request changes it. */
  private synchronized RestResponse answer(PairLink link, Request request)
      throws InterruptedException {
    if (blocksStops && request.path().endsWith("/stop")) {
      unassigned.remove(WRITER);
      phantoms.remove(WRITER);
      running.add(WRITER);
      IntStream.range(0, 60).forEach(second -> time.sleep(Duration.ofSeconds(1)));
      while (blocksStops) {
        wait();
      }
    }
    if (request.method().equals(forbiddenMethod)) {
      return new RestResponse(403, "forbidden");
    }
    String[] path = request.path().split("[/?]", -1);
    Object body = Map.of();
    if (request.path().startsWith("/connectors?")) {
      body = list(link);
    }
    for (ConnectorRole role : ConnectorRole.values()) {
      String name = path.length > 2 ? path[2] : request.body().path("name").asText();
      if (name.equals(link.name(role) + "-backup")) {
        backups.compute(
            name, (key, old) -> request.body() == null ? null : request.body().path("config"));
        changes++;
        afterChange.run();
      }
      if (!name.equals(link.name(role))) {
        continue;
      }
      slowRequests.add(request.toString());
      if (request.path().endsWith("/resume") && isUnlisted(role)) {
        return new RestResponse(404, "Unknown connector");
      }
      if (request.path().endsWith("/restart")) {
        return isOrphaned(role)
            ? new RestResponse(409, "no known leader URL")
            : new RestResponse(204, "");
      }
      if (request.method().equals("GET")) {
        body =
            Map.of(
                "offsets",
                flushed.getOrDefault(role, offsets.get(role)).entrySet().stream()
                    .map(LinkModel::json)
                    .toList());
      } else {
        change(role, path.length > 3 ? path[3] : request.method(), request.body());
        changes++;
        write();
        afterChange.run();
      }
    }
    return new RestResponse(200, JSON.valueToTree(body).toString());
  }

  private static Object json(Map.Entry<String, Long> offset) {
    return Map.of(
        "partition", Map.of("rsm", offset.getKey()), "offset", Map.of("seq", offset.getValue()));
  }

  private Object list(PairLink link) {
    Map<String, Object> all = new TreeMap<>();
    settings.forEach((role, config) -> {
      boolean runs = running.contains(role) || phantoms.contains(role);
      Map<String, String> state = Map.of("state", runs ? "RUNNING" : "STOPPED");
      boolean hasFailed = role == WRITER && failsSink.test(config);
      Object task = hasFailed ? Map.of("state", "FAILED") : state;
      List<?> tasks =
          Collections.nCopies(runs ? Integer.parseInt(config.get("tasks.max")) : 0, task);
      Object status =
          Map.of(
              "connector",
              isOrphaned(role) ? Map.of("state", orphans.get(role)) : state,
              "tasks",
              unassigned.contains(role) ? List.of(Map.of("state", "UNASSIGNED")) : tasks);
      all.put(link.name(role), Map.of("info", Map.of("config", config), "status", status));
    });
    listedAt.keySet().stream()
        .filter(this::isUnlisted)
        .forEach(role -> all.remove(link.name(role)));
    deleted.forEach(role -> all.remove(link.name(role)));
    backups.forEach((name, config) -> all.put(name, Map.of("info", Map.of("config", config))));
    return all;
  }

  private void change(ConnectorRole role, String action, JsonNode body) {
    flushed.remove(role);
    switch (action) {
      case "stop" -> {
        running.remove(role);
        unassigned.remove(role);
        phantoms.remove(role);
        resumedOrphans.remove(role);
      }
      case "resume", "restart" -> {
        if (isOrphaned(role)) {
          resumedOrphans.add(role);
        } else if (!unassigned.contains(role) && !phantoms.contains(role)) {
          running.add(role);
        }
      }
      case "DELETE" -> {
        assertThat(running).doesNotContain(role);
        assertThat(orphans.remove(role)).as("only orphans are deleted").isNotNull();
        deleted.add(role);
      }
      case "POST" -> {
        deleted.remove(role);
        listedAt.put(role, now().plus(listingDelay));
        change(role, "config", body.path("config"));
      }
      case "config" ->
          settings.put(role, JSON.convertValue(body, new TypeReference<Map<String, String>>() {}));
      case "offsets" -> {
        assertThat(running).as("offsets change only while stopped").doesNotContain(role);
        if (body == null) {
          offsets.get(role).clear();
          return;
        }
        for (JsonNode each : body.path("offsets")) {
          JsonNode offset = each.path("offset");
          offsets
              .get(role)
              .compute(
                  each.path("partition").path("rsm").asText(),
                  (key, old) -> offset.isNull() ? null : offset.path("seq").asLong());
        }
      }
      default -> throw new IllegalArgumentException(action);
    }
  }

  /** A client writes. The sources keep up, the receivers lag, and the sink does nothing. */
  void write() {
    head += 2;
    read();
    deliver(received + 1);
  }

  /** Lets every running connector catch up, and returns the standby's checkpoint. */
  long settle() {
    read();
    deliver(head);
    apply(head);
    return checkpoint;
  }

  private void read() {
    for (int replica = 0; replica < tasks(READER); replica++) {
      if (!deadMembers.contains(endpoints(READER).get(replica))) {
        while (offset(READER, replica) < head) {
          append(READER, replica);
        }
      }
    }
  }

  private void deliver(long limit) {
    boolean connects =
        !isCut
            && running.contains(SENDER)
            && settings.get(SENDER).keySet().stream()
                .filter(key -> key.matches("picsou.*(replicas|epoch)"))
                .allMatch(
                    key -> settings.get(SENDER).get(key).equals(settings.get(RECEIVER).get(key)));
    for (int replica = 0; connects && replica < tasks(RECEIVER); replica++) {
      while (offset(RECEIVER, replica) < limit
          && 2 * copies(SENDER, offset(RECEIVER, replica) + 1) > tasks(SENDER)) {
        received = Math.max(received, append(RECEIVER, replica));
      }
    }
  }

  private long append(ConnectorRole source, int replica) {
    List<TreeSet<Long>> partitions =
        topics.computeIfAbsent(topic(source), key -> new ArrayList<>());
    for (int i = partitions.isEmpty() ? tasks(source) : 0; i > 0; i--) {
      partitions.add(new TreeSet<>());
    }
    long entry = offset(source, replica) + 1;
    if (partitions.size() != tasks(source)) {
      throw new AssertionError(topic(source) + " has the wrong number of partitions");
    }
    TreeSet<Long> partition = partitions.get(replica);
    long expected = (partition.isEmpty() ? checkpoint : partition.last()) + 1;
    if (entry > expected && !damaged.contains(topic(source))) {
      throw new AssertionError(topic(source) + " lacks the entries before " + entry);
    }
    partition.add(entry);
    offsets.get(source).put(partition(replica), entry);
    return entry;
  }

  private long copies(ConnectorRole sink, long entry) {
    return topics.getOrDefault(topic(sink), List.of()).stream()
        .filter(partition -> partition.contains(entry))
        .count();
  }

  /** The records of a named topic that belong to one generation count as a topic of their own. */
  private String topic(ConnectorRole role) {
    return settings.get(role).get(role.topicKey()) + "/" + settings.get(role).get("topic.link.id");
  }

  private int tasks(ConnectorRole role) {
    return running.contains(role) ? Integer.parseInt(settings.get(role).get("tasks.max")) : 0;
  }

  private List<String> endpoints(ConnectorRole role) {
    return PairSide.items(settings.get(role).get("etcd.endpoints"));
  }

  private long offset(ConnectorRole source, int replica) {
    return offsets.get(source).getOrDefault(partition(replica), 0L);
  }

  private static String partition(int replica) {
    return replica == 0 ? "a" : "a/" + replica;
  }
}
