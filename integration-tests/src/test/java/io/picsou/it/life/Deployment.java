package io.picsou.it.life;

import com.google.common.io.Closer;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.it.fixtures.TestFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Properties;

/**
 * Both sites, their roles, the line between them, and the pair file. Other threads may only read
 * the roles.
 */
final class Deployment implements AutoCloseable {
  enum Role {
    PRIMARY,
    STANDBY
  }

  private final Path directory;
  private final long seed;
  private final Line line = new Line();
  private final List<Site> sites = new ArrayList<>();
  private final Properties settings = new Properties();
  private final Closer servers = Closer.create();
  private volatile Site primary;

  Deployment(Path directory, long seed) {
    this.directory = directory;
    this.seed = seed;
    servers.register(line::close);
  }

  void start() throws IOException, InterruptedException {
    Path plugins = directory.resolve("plugins");
    TestFiles.unpack(TestFiles.sourceArchive(), plugins);
    TestFiles.unpack(TestFiles.sinkArchive(), plugins);
    for (String name : List.of("a", "b")) {
      SiteEtcd etcd = new SiteEtcd(directory.resolve(name));
      servers.register(etcd::close);
      etcd.createUsers();
      SiteKafka kafka = new SiteKafka(directory.resolve(name), name, plugins);
      servers.register(kafka::close);
      kafka.startEmpty();
      sites.add(new Site(name, etcd, kafka, etcd.backUp("empty")));
      set(name + ".workers", kafka.workerUrl());
      settings.putAll(line.connect(name));
    }
    set(EtcdConfig.USER, SiteEtcd.USER);
    set(EtcdConfig.PASSWORD, SiteEtcd.PASSWORD);
    primary = sites.get(0);
  }

  /** Returns the site that clients were last admitted to. */
  Site primary() {
    return primary;
  }

  Site standby() {
    return otherThan(primary);
  }

  Site otherThan(Site site) {
    return sites.get(1 - sites.indexOf(site));
  }

  Site site(Role role) {
    return role == Role.PRIMARY ? primary() : standby();
  }

  void swapRoles() {
    primary = standby();
  }

  Line line() {
    return line;
  }

  void set(String key, String value) {
    settings.setProperty(key, value);
  }

  /** Writes the pair file. The seed decides which replica belongs to the member that fails. */
  Path writePairFile() {
    for (Site site : sites) {
      List<String> endpoints = new ArrayList<>(site.etcd().endpoints());
      Collections.rotate(endpoints, Math.floorMod(seed, SiteEtcd.MEMBERS) + sites.indexOf(site));
      set(site.name() + ".etcd.endpoints", String.join(",", endpoints));
    }
    Path file = directory.resolve("pair.properties");
    TestFiles.write(file, settings);
    return file;
  }

  boolean isKafkaDown() {
    return sites.stream().anyMatch(site -> site.kafka().isDown());
  }

  /** Returns whether a fault keeps new writes from the standby. The loss of one member does not. */
  boolean isBlocked() {
    return line.isCut() || isKafkaDown() || sites.stream().anyMatch(site -> site.etcd().isFull());
  }

  /** Returns the errors of the failed tasks at both sites. */
  List<String> failures() {
    return sites.stream().flatMap(site -> site.kafka().failures().stream()).toList();
  }

  /** Ends all faults of servers and of the line. */
  void recover() throws IOException, InterruptedException {
    line.recover();
    for (Site site : sites) {
      site.etcd().recover();
      site.kafka().recover();
    }
  }

  @Override
  public void close() throws IOException {
    servers.close();
  }
}
