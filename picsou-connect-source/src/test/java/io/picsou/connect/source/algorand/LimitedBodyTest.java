package io.picsou.connect.source.algorand;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.rsm.RsmException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class LimitedBodyTest {
  private final AtomicBoolean cancelled = new AtomicBoolean();

  private LimitedBody receive(int... parts) {
    LimitedBody body = new LimitedBody(10);
    body.onSubscribe(
        new Flow.Subscription() {
          @Override
          public void request(long count) {}

          @Override
          public void cancel() {
            cancelled.set(true);
          }
        });
    for (int part : parts) {
      body.onNext(List.of(ByteBuffer.allocate(part)));
    }
    return body;
  }

  @Test
  void collectsABodyWithinTheLimit() throws Exception {
    LimitedBody body = receive(4, 6);
    body.onComplete();
    assertThat(body.getBody().toCompletableFuture().get()).hasSize(10);
    assertThat(cancelled).isFalse();
  }

  @Test
  void aBodyAboveTheLimitIsAFatalError() {
    LimitedBody body = receive(4, 7);
    assertThat(cancelled).isTrue();
    assertThatThrownBy(() -> body.getBody().toCompletableFuture().get())
        .isInstanceOfSatisfying(
            ExecutionException.class,
            failure ->
                assertThatThrownBy(() -> new NodeErrors("http://node:1").throwIfTooLarge(failure))
                    .isInstanceOf(RsmException.class)
                    .hasMessageContainingAll("http://node:1", "more than 10 bytes"));
  }
}
