package io.picsou.rsm.etcd.internal.promotion;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.grpc.Status;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.internal.client.EtcdMember;
import io.picsou.rsm.etcd.internal.client.MemberMetrics;
import io.picsou.rsm.etcd.internal.readiness.Quota;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The database of the member that has the least room. Any member that exceeds its quota raises an
 * alarm, and then the whole cluster refuses writes.
 *
 * @param fileBytes the size of the database file, to which etcd applies the quota
 * @param usedBytes the part of the file that is in use. etcd fills the rest before the file grows
 * @param quotaBytes 0 if it is unknown, and negative if it is disabled
 * @param alarms the active alarms of the cluster
 */
record Storage(long fileBytes, long usedBytes, long quotaBytes, List<String> alarms) {
  /** etcd adds the size of a request to that of the file before it compares with the quota. */
  private static final long HEADROOM_BYTES = 256 << 10;

  private static final int PAGE_BYTES = 4096;

  /** etcd fills the pages of its keys to 90%. */
  private static final int FILLED_BYTES = PAGE_BYTES * 9 / 10;

  /** What a stored revision needs in addition to its key and value. */
  private static final int ENTRY_BYTES = 72;

  /** How long to wait for the other members when one has answered. */
  private static final Duration GRACE = Duration.ofSeconds(1);

  private record Answer(String url, StatusResponse status) {}

  /** Asks all members in the settings. Those that do not answer are left out. */
  static Storage read(EtcdConfig config) throws InterruptedException {
    return answers(config).stream()
        .map(answer -> of(config, answer))
        .min(
            Comparator.comparing((Storage each) -> each.alarms.isEmpty())
                .thenComparing(each -> !each.isKnown())
                .thenComparingLong(Storage::room))
        .orElse(new Storage(0, 0, 0, List.of()));
  }

  private static List<Answer> answers(EtcdConfig config) throws InterruptedException {
    List<EtcdMember> members =
        config.endpoints().stream().map(url -> new EtcdMember(config, url)).toList();
    try {
      List<ListenableFuture<StatusResponse>> requests =
          members.stream()
              .map(member -> member.maintenanceAsync().status(StatusRequest.getDefaultInstance()))
              .toList();
      awaitAnswers(requests);
      List<Answer> answers = new ArrayList<>();
      for (int i = 0; i < members.size(); i++) {
        StatusResponse status = status(requests.get(i));
        if (status != null) {
          answers.add(new Answer(config.endpoints().get(i), status));
        }
      }
      return answers;
    } finally {
      members.forEach(EtcdMember::close);
    }
  }

  /** Waits for the first answer until the deadline of the requests, and briefly for later ones. */
  private static void awaitAnswers(List<ListenableFuture<StatusResponse>> requests)
      throws InterruptedException {
    boolean answered = false;
    for (ListenableFuture<StatusResponse> next : Futures.inCompletionOrder(requests)) {
      try {
        next.get((answered ? GRACE : Promotion.TIMEOUT).toMillis(), TimeUnit.MILLISECONDS);
        answered = true;
      } catch (ExecutionException e) {
        // Another member may still answer.
      } catch (TimeoutException e) {
        return;
      }
    }
  }

  /** Returns null if there is no answer. etcd 3.6.0 to 3.6.11 give their status only to root. */
  private static StatusResponse status(ListenableFuture<StatusResponse> request) {
    try {
      return request.isDone() ? Futures.getDone(request) : null;
    } catch (ExecutionException e) {
      boolean denied = Status.fromThrowable(e).getCode() == Status.Code.PERMISSION_DENIED;
      return denied ? StatusResponse.getDefaultInstance() : null;
    }
  }

  private static Storage of(EtcdConfig config, Answer answer) {
    StatusResponse status = answer.status();
    List<String> alarms =
        status.getErrorsList().stream()
            .filter(error -> error.contains("alarm:"))
            .map(error -> error.substring(error.lastIndexOf(':') + 1).strip())
            .distinct()
            .toList();
    if (Quota.of(status) != 0) {
      return new Storage(status.getDbSize(), status.getDbSizeInUse(), Quota.of(status), alarms);
    }
    MemberMetrics metrics = MemberMetrics.read(config, answer.url());
    return new Storage(
        metrics.gauge("etcd_mvcc_db_total_size_in_bytes"),
        metrics.gauge("etcd_mvcc_db_total_size_in_use_in_bytes"),
        metrics.gauge("etcd_server_quota_backend_bytes"),
        alarms);
  }

  boolean isKnown() {
    return quotaBytes != 0;
  }

  /** Returns how many bytes can be added, which is unlimited unless a quota is known. */
  long room() {
    if (quotaBytes <= 0) {
      return Long.MAX_VALUE;
    }
    long limit = quotaBytes - HEADROOM_BYTES;
    return fileBytes >= limit ? 0 : limit - usedBytes;
  }

  /**
   * Estimates the copies of a node that etcd frees only after later commits. A node holds up to
   * four values, however large they are, and each commit writes it again.
   *
   * @param growth the {@link #growth} by all writes
   * @param largestValue the size of their largest value
   */
  static long copies(long growth, int largestValue) {
    return Math.min(growth, 8L * largestValue);
  }

  /**
   * Estimates how much the database grows by writes that are stored next to each other.
   *
   * @param writes the number of puts and deletions
   * @param bytes the total size of their keys and values
   */
  static long growth(int writes, long bytes) {
    long size = bytes + (long) writes * ENTRY_BYTES;
    return size <= FILLED_BYTES
        ? PAGE_BYTES / (FILLED_BYTES / size) + 1
        : (size / PAGE_BYTES + 1) * PAGE_BYTES;
  }
}
