package io.picsou.etcd.client.connection;

import com.google.common.cache.CacheBuilder;
import io.picsou.etcd.client.EtcdConfig;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Selects the member that one client uses. The client keeps it until it fails or hangs.
 *
 * <p>Deadlines alone do not reveal a hang in time: a large request has a long deadline, and a watch
 * has none. A member whose disk has stalled even answers pings, serializable reads and progress
 * requests. An overdue response therefore starts a {@link HangCheck} in the background. All clients
 * with the same endpoints share its result, because a mirror or a command has many, and they would
 * otherwise wait one after the other.
 *
 * <p>One thread uses it, but any thread may call {@link #current}.
 */
public final class MemberSelector {

  /** How often a waiting client should ask whether its member hangs. */
  public static final Duration POLL = Duration.ofMillis(200);

  private static final Logger LOG = LoggerFactory.getLogger(MemberSelector.class);

  /** The loss of a record only costs another check. */
  private static final Map<List<String>, HangRecord> RECORDS =
      CacheBuilder.newBuilder().maximumSize(1_000).<List<String>, HangRecord>build().asMap();

  private final EtcdConfig config;
  private final List<String> endpoints;
  private final HangRecord hangs;
  private volatile int current;

  /** When this client chose its member, or last saw it keep up. Earlier hangs do not count. */
  private long trustedNanos = System.nanoTime();

  public MemberSelector(EtcdConfig config) {
    this.config = config;
    this.endpoints = config.endpoints();
    this.hangs = RECORDS.computeIfAbsent(endpoints, each -> new HangRecord());
    this.current = hangs.firstMember(trustedNanos);
  }

  /** Returns the index of the member to use. */
  public int current() {
    return current;
  }

  /** Returns whether there is another member to switch to. */
  public boolean hasAlternative() {
    return endpoints.size() > 1;
  }

  /** Leaves the current member, because it has failed or hangs. */
  public void advance() {
    int replacement = hangs.replacementOf(current, trustedNanos);
    current = replacement == current ? (current + 1) % endpoints.size() : replacement;
    trustedNanos = System.nanoTime();
  }

  /** Records that the current member serves linearizable reads. */
  public void confirm() {
    trustedNanos = System.nanoTime();
  }

  /** Returns whether the check of any client has found that the current member hangs. */
  public boolean isKnownToHang() {
    return hangs.replacementOf(current, trustedNanos) != current;
  }

  /**
   * Returns whether the current member hangs, without waiting. Call it repeatedly while a response
   * is overdue.
   */
  public boolean checkForHang() {
    if (isKnownToHang()) {
      return true;
    }
    if (hasAlternative()) {
      hangs.beginCheck(current, System.nanoTime()).ifPresent(grace -> startCheck(current, grace));
    }
    return false;
  }

  private void startCheck(int member, Duration grace) {
    Thread thread = new Thread(() -> check(member, grace), "picsou-etcd-hang-check");
    thread.setDaemon(true);
    thread.start();
  }

  private void check(int member, Duration grace) {
    int replacement = member;
    try (HangCheck check = new HangCheck(config, member, grace)) {
      replacement = check.run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      hangs.endCheck(member, replacement, System.nanoTime());
    }
    if (replacement != member) {
      LOG.warn(
          "etcd member {} does not respond, so {} is used instead. Check its disk and its network",
          endpoints.get(member),
          endpoints.get(replacement));
    }
  }
}
