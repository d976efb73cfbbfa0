package io.grpc.override;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** gRPC uses the stand-in, and its contexts behave as they do with the default storage. */
class ContextStorageOverrideTest {
  private static final Context.Key<String> KEY = Context.key("key");

  private final Context outer = Context.ROOT.withValue(KEY, "outer");

  @Test
  void grpcStoresItsContextHere() {
    outer.run(() -> assertThat(new ContextStorageOverride().current()).isSameAs(outer));
  }

  @Test
  void detachingRestoresThePreviousContext() {
    outer.run(() -> {
      outer.withValue(KEY, "inner").run(() -> assertThat(KEY.get()).isEqualTo("inner"));
      assertThat(KEY.get()).isEqualTo("outer");
    });

    assertThat(Context.current()).isSameAs(Context.ROOT);
  }

  @Test
  void eachThreadHasItsOwnContext() {
    outer.run(() ->
        assertThat(
                CompletableFuture.supplyAsync(Context::current, task -> new Thread(task).start())
                    .join())
            .isSameAs(Context.ROOT));
  }
}
