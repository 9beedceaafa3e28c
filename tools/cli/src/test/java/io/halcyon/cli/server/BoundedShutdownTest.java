package io.halcyon.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class BoundedShutdownTest {
  @Test
  void aShutdownWaitsForTheServers() {
    var closed = new AtomicBoolean();

    assertThat(BoundedShutdown.after(Duration.ZERO, () -> closed.set(true)).run()).isTrue();
    assertThat(closed).isTrue();
  }

  @Test
  void aServerThatNeverClosesIsGivenUp() {
    var released = new CompletableFuture<Void>();

    assertThat(new BoundedShutdown(released::join, Duration.ofMillis(10)).run()).isFalse();
    released.complete(null);
  }

  @Test
  void aServerThatFailsToCloseIsAFailure() {
    Runnable close =
        () -> {
          throw new IllegalStateException("says the test");
        };

    assertThat(BoundedShutdown.after(Duration.ZERO, close).run()).isFalse();
  }
}
