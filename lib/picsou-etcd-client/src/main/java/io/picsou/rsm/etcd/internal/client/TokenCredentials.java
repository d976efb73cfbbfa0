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
 * Authenticates with a user name and password, and attaches the token to every call. Members drop
 * tokens after five idle minutes and when they restart, so a caller whose token is rejected calls
 * {@link #forget}. If authentication is disabled, calls are sent without a token, as etcd's own
 * clients do. Thread-safe.
 */
final class TokenCredentials extends CallCredentials {
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  private final Channel channel;
  private final AuthenticateRequest login;
  private final Duration timeout;

  /** Null until a call needs it. The token is empty if authentication is disabled. */
  private ListenableFuture<String> token;

  TokenCredentials(Channel channel, AuthenticateRequest login, Duration timeout) {
    this.channel = channel;
    this.login = login;
    this.timeout = timeout;
  }

  /** Makes the next call authenticate again, unless an authentication is already in progress. */
  synchronized void forget() {
    if (token != null && token.isDone()) {
      token = null;
    }
  }

  private synchronized ListenableFuture<String> token() {
    if (token == null) {
      ListenableFuture<AuthenticateResponse> response =
          AuthGrpc.newFutureStub(channel)
              .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS)
              .authenticate(login);
      token =
          Futures.catching(
              Futures.transform(
                  response, AuthenticateResponse::getToken, MoreExecutors.directExecutor()),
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
            applier.fail(EtcdErrors.loginFailure(Status.fromThrowable(failure)));
          }
        },
        MoreExecutors.directExecutor());
  }
}
