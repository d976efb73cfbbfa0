package io.picsou.etcd.client.connection;

import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.AuthenticateResponse;
import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Authenticates with a user name and password, and attaches the token to every call. Members drop
 * tokens after five idle minutes and when they restart, so a caller whose token is rejected calls
 * {@link #forget}. If authentication is disabled, calls are sent without a token, as etcd's own
 * clients do.
 *
 * <p>A restored cluster does not reject an old token. It waits until its Raft log, which has begun
 * again, reaches the index in that token. A token is therefore also replaced if no call gets an
 * answer for half of the request timeout. That covers watches, and calls that are canceled before
 * their deadline. Thread-safe.
 */
final class TokenCredentials extends CallCredentials implements ClientInterceptor {
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  private final Channel channel;
  private final AuthenticateRequest login;
  private final Duration timeout;

  /** Null until a call needs it. The token is empty if authentication is disabled. */
  private ListenableFuture<String> token;

  /** When the token was first sent since the last answer, or null. */
  private Long unansweredSinceNanos;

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
    if (unansweredSinceNanos != null
        && System.nanoTime() - unansweredSinceNanos > timeout.toNanos() / 2) {
      forget();
    }
    if (token == null) {
      unansweredSinceNanos = null;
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
            onSent();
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

  private synchronized void onSent() {
    if (unansweredSinceNanos == null) {
      unansweredSinceNanos = System.nanoTime();
    }
  }

  private synchronized void onAnswer() {
    unansweredSinceNanos = null;
  }

  /** Makes a call use these credentials, and observes whether etcd answers it. */
  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    return new SimpleForwardingClientCall<>(
        next.newCall(method, options.withCallCredentials(this))) {
      @Override
      public void start(Listener<A> listener, Metadata headers) {
        super.start(observed(listener), headers);
      }
    };
  }

  private <A> ClientCall.Listener<A> observed(ClientCall.Listener<A> listener) {
    return new SimpleForwardingClientCallListener<>(listener) {
      @Override
      public void onHeaders(Metadata headers) {
        onAnswer();
        super.onHeaders(headers);
      }

      @Override
      public void onClose(Status status, Metadata trailers) {
        if (EtcdErrors.isFromEtcd(status) && !EtcdErrors.needsLogin(status)) {
          onAnswer();
        } else if (status.getCode() == Status.Code.UNAVAILABLE) {
          forget(); // The member may be down for a restore, so this saves a timeout.
        }
        super.onClose(status, trailers);
      }
    };
  }
}
