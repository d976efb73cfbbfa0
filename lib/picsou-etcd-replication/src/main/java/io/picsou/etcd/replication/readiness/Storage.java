package io.picsou.etcd.replication.readiness;

import static com.google.common.util.concurrent.MoreExecutors.directExecutor;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import io.etcd.jetcd.api.AlarmRequest;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.EtcdErrors;
import io.picsou.etcd.client.connection.EtcdMember;
import io.picsou.etcd.client.connection.MemberMetrics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * The database of the member that has the least room. Any member that exceeds its quota raises an
 * alarm, and then the whole cluster refuses writes.
 *
 * @param fileBytes the size of the database file, to which etcd applies the quota
 * @param usedBytes the part of the file that is in use. etcd fills the rest before the file grows
 * @param quotaBytes 0 if it is unknown, and negative if it is disabled
 * @param alarms the active alarms of the cluster
 * @param hidesAlarms whether this user may not list them
 */
public record Storage(
    long fileBytes, long usedBytes, long quotaBytes, List<String> alarms, boolean hidesAlarms) {
  /** etcd adds the size of a request to that of the file before it compares with the quota. */
  private static final long HEADROOM_BYTES = 256 << 10;

  private static final int PAGE_BYTES = 4096;

  /** etcd fills the pages of its keys to 90%. */
  private static final int FILLED_BYTES = PAGE_BYTES * 9 / 10;

  /** What a stored revision needs in addition to its key and value. */
  private static final int ENTRY_BYTES = 72;

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** How long to wait for the other members when one has answered. */
  private static final Duration GRACE = Duration.ofSeconds(1);

  /** The alarms are null if the member does not list them for this user. */
  private record Answer(String url, StatusResponse status, List<String> alarms) {}

  /** Asks all members in the settings. Those that do not answer are left out. */
  public static Storage read(EtcdConfig config) throws InterruptedException {
    return answers(config).stream()
        .map(answer -> of(config, answer))
        .min(
            Comparator.comparing((Storage each) -> each.alarms.isEmpty())
                .thenComparing(each -> !each.isKnown())
                .thenComparingLong(Storage::room))
        .orElse(new Storage(0, 0, 0, List.of(), /* hidesAlarms= */ false));
  }

  private static List<Answer> answers(EtcdConfig config) throws InterruptedException {
    List<EtcdMember> members =
        config.endpoints().stream().map(url -> new EtcdMember(config, url)).toList();
    try {
      List<ListenableFuture<Answer>> requests = members.stream().map(Storage::ask).toList();
      return awaitAnswers(requests);
    } finally {
      members.forEach(EtcdMember::close);
    }
  }

  /** Waits for the first answer until the deadline of the requests, and briefly for later ones. */
  private static List<Answer> awaitAnswers(List<ListenableFuture<Answer>> requests)
      throws InterruptedException {
    List<Answer> answers = new ArrayList<>();
    for (ListenableFuture<Answer> next : Futures.inCompletionOrder(requests)) {
      try {
        answers.add(
            next.get((answers.isEmpty() ? TIMEOUT : GRACE).toMillis(), TimeUnit.MILLISECONDS));
      } catch (ExecutionException e) {
        // Another member may still answer.
      } catch (TimeoutException e) {
        break;
      }
    }
    return answers;
  }

  /** etcd 3.4.42 to 3.4.45, 3.5.28 to 3.5.31 and 3.6.0 to 3.6.11 give their status only to root. */
  private static ListenableFuture<Answer> ask(EtcdMember member) {
    return ifDenied(
        Futures.transform(
            member.maintenanceAsync().status(StatusRequest.getDefaultInstance()),
            status -> new Answer(member.toString(), status, alarmsOf(status)),
            directExecutor()),
        () ->
            Futures.transform(
                listAlarms(member),
                alarms ->
                    new Answer(member.toString(), StatusResponse.getDefaultInstance(), alarms),
                directExecutor()));
  }

  /** This needs root only in etcd 3.4.42, 3.5.28 and 3.6.9. */
  private static ListenableFuture<List<String>> listAlarms(EtcdMember member) {
    AlarmRequest request =
        AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.GET).build();
    return ifDenied(
        Futures.transform(
            member.maintenanceAsync().alarm(request),
            response ->
                response.getAlarmsList().stream()
                    .map(each -> each.getAlarm().name())
                    .distinct()
                    .toList(),
            directExecutor()),
        () -> Futures.immediateFuture(null));
  }

  private static <T> ListenableFuture<T> ifDenied(
      ListenableFuture<T> request, Supplier<ListenableFuture<T>> fallback) {
    return Futures.catchingAsync(
        request,
        StatusRuntimeException.class,
        e ->
            e.getStatus().getCode() == Status.Code.PERMISSION_DENIED
                    || EtcdErrors.isRefusedByProxy(e.getStatus())
                ? fallback.get()
                : request,
        directExecutor());
  }

  private static List<String> alarmsOf(StatusResponse status) {
    return status.getErrorsList().stream()
        .filter(error -> error.contains("alarm:"))
        .map(error -> error.substring(error.lastIndexOf(':') + 1).strip())
        .distinct()
        .toList();
  }

  private static Storage of(EtcdConfig config, Answer answer) {
    StatusResponse status = answer.status();
    boolean hidesAlarms = answer.alarms() == null;
    List<String> alarms = hidesAlarms ? List.of() : answer.alarms();
    if (Quota.of(status) != 0) {
      return new Storage(
          status.getDbSize(), status.getDbSizeInUse(), Quota.of(status), alarms, hidesAlarms);
    }
    MemberMetrics metrics = MemberMetrics.read(config, answer.url());
    return new Storage(
        metrics.gauge("etcd_mvcc_db_total_size_in_bytes"),
        metrics.gauge("etcd_mvcc_db_total_size_in_use_in_bytes"),
        metrics.gauge("etcd_server_quota_backend_bytes"),
        alarms,
        hidesAlarms);
  }

  public boolean isKnown() {
    return quotaBytes != 0;
  }

  /** Returns how many bytes can be added, which is unlimited unless a quota is known. */
  public long room() {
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
  public static long copies(long growth, int largestValue) {
    return Math.min(growth, 8L * largestValue);
  }

  /**
   * Estimates how much the database grows by writes that are stored next to each other.
   *
   * @param writes the number of puts and deletions
   * @param bytes the total size of their keys and values
   */
  public static long growth(int writes, long bytes) {
    long size = bytes + (long) writes * ENTRY_BYTES;
    return size <= FILLED_BYTES
        ? PAGE_BYTES / (FILLED_BYTES / size) + 1
        : (size / PAGE_BYTES + 1) * PAGE_BYTES;
  }
}
