package io.picsou.rsm.etcd.internal.client;

import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.AuthenticateResponse;
import io.grpc.CallCredentials;
import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Logs in with a user's name and password and sends the token along with every call. Members forget
 * tokens (after five idle minutes, and when they restart), so a refused caller uses {@link
 * #forget}. Where etcd's authentication is off, calls go without a token, as those of etcd's own
 * clients do. Thread-safe.
 */
final class TokenCredentials extends CallCredentials {
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  private final Channel channel;
  private final AuthenticateRequest login;
  private final Duration timeout;

  /** An empty one where authentication is off. */
  private ListenableFuture<String> token;

  TokenCredentials(Channel channel, AuthenticateRequest login, Duration timeout) {
    this.channel = channel;
    this.login = login;
    this.timeout = timeout;
  }

  synchronized void forget() {
    if (token != null && token.isDone()) {
      token = null;
    }
  }

  private synchronized ListenableFuture<String> token() {
    if (token == null) {
      ListenableFuture<AuthenticateResponse> answer =
          AuthGrpc.newFutureStub(channel)
              .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS)
              .authenticate(login);
      token =
          Futures.catching(
              Futures.transform(
                  answer, AuthenticateResponse::getToken, MoreExecutors.directExecutor()),
              StatusRuntimeException.class,
              TokenCredentials::noToken,
              MoreExecutors.directExecutor());
    }
    return token;
  }

  private static String noToken(StatusRuntimeException refusal) {
    if (EtcdErrors.authenticationIsOff(refusal.getStatus())) {
      return "";
    }
    throw refusal;
  }

  @Override
  public void applyRequestMetadata(RequestInfo call, Executor executor, MetadataApplier applier) {
    Futures.addCallback(
        token(),
        new FutureCallback<>() {
          @Override
          public void onSuccess(String found) {
            Metadata headers = new Metadata();
            if (!found.isEmpty()) {
              headers.put(TOKEN, found);
            }
            applier.apply(headers);
          }

          @Override
          public void onFailure(Throwable failure) {
            forget();
            applier.fail(EtcdErrors.login(Status.fromThrowable(failure)));
          }
        },
        MoreExecutors.directExecutor());
  }
}
