package org.example.ledger;

import io.picsou.rsm.RsmException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.StaleReadException;
import org.apache.ratis.protocol.exceptions.TransferLeadershipException;

/** Operates the groups with {@code Admin DIRECTORY STEP...}. README.md lists the steps. */
public final class Admin {
  private static final int ATTEMPTS = 200;
  private static final long TIMEOUT_MILLIS = 120_000;

  private final Sites sites;

  Admin(Sites sites) {
    this.sites = sites;
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    Sites sites = Sites.in(Path.of(arguments[0]));
    Admin admin = new Admin(sites);
    for (String step : List.of(arguments).subList(1, arguments.length)) {
      String value = step.substring(step.indexOf('=') + 1);
      switch (step.split("=")[0]) {
        case "connectors" -> sites.writeConnectors();
        case "member" -> {
          sites.start(value);
          Thread.currentThread().join();
        }
        case "pay" -> admin.pay(Integer.parseInt(value));
        case "lead" -> admin.lead(value);
        case "purge" -> admin.purge();
        case "compare" -> admin.compare();
        default -> throw new IllegalArgumentException("unknown step " + step);
      }
    }
    System.exit(0);
  }

  /** Commits random transfers in group a. */
  void pay(int transfers) {
    Random random = new Random();
    try (GroupClient group = client("a0")) {
      for (int i = 0; i < transfers; i++) {
        group.write(
            "PAY %s %s %s"
                .formatted(
                    random.nextInt(Ledger.ACCOUNTS),
                    random.nextInt(Ledger.ACCOUNTS),
                    random.nextInt(100)));
      }
    }
    System.out.println("Group a has committed " + transfers + " transfers.");
  }

  /** Transfers the leadership. Another member can win the election, so this tries five times. */
  void lead(String member) {
    for (int attempt = 1; ; attempt++) {
      try (GroupClient group = client(member)) {
        group.call(raft -> raft.admin().transferLeadership(RaftPeerId.valueOf(member), 20_000));
        System.out.println(member + " is the leader of its group.");
        return;
      } catch (RsmException e) {
        if (attempt == 5 || !(e.getCause() instanceof TransferLeadershipException)) {
          throw e;
        }
      }
    }
  }

  /** Makes every member take a snapshot, and so purge its log. */
  void purge() {
    for (String member : Sites.MEMBERS) {
      try (GroupClient group = client(member)) {
        group.call(
            raft -> raft.getSnapshotManagementApi(RaftPeerId.valueOf(member)).create(20_000));
      }
    }
    System.out.println("All members have purged their logs.");
  }

  /** Waits until all six members have the same ledger. */
  void compare() throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
    try (GroupClient a = client("a0");
        GroupClient b = client("b0")) {
      while (true) {
        List<String> ledgers =
            Sites.MEMBERS.stream()
                .map(member -> ledger(member.startsWith("a") ? a : b, member))
                .toList();
        if (Set.copyOf(ledgers).size() == 1) {
          System.out.println("All six ledgers are equal: " + ledgers.get(0));
          return;
        }
        if (System.nanoTime() - deadline > 0) {
          throw new IllegalStateException("the ledgers differ: " + ledgers);
        }
        Thread.sleep(200);
      }
    }
  }

  /** A member refuses reads until its first commit. Its result then equals that of no other. */
  private static String ledger(GroupClient group, String member) {
    try {
      return group.read(member, "STATE");
    } catch (RsmException e) {
      if (e.getCause().getCause() instanceof StaleReadException) {
        return member + " has committed nothing yet";
      }
      throw e;
    }
  }

  private GroupClient client(String member) {
    return new GroupClient(sites.group(member), ATTEMPTS);
  }
}
