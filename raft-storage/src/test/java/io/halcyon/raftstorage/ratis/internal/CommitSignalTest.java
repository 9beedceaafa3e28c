package io.halcyon.raftstorage.ratis.internal;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import org.apache.ratis.util.AwaitForSignal;
import org.junit.jupiter.api.Test;

class CommitSignalTest {
  @Test
  void signalsBeforeTheWaitEndOneWait() throws InterruptedException {
    CommitSignal signal = new CommitSignal("test");
    signal.signal();
    signal.signal();
    assertThat(signal.await(1, MILLISECONDS)).isTrue();
    assertThat(signal.await(1, MILLISECONDS)).isFalse();
  }

  /// If this test fails, the bug has been fixed in Ratis.
  @Test
  void ratisForgetsThem() throws InterruptedException {
    AwaitForSignal signal = new AwaitForSignal("test");
    signal.signal();
    assertThat(signal.await(1, MILLISECONDS)).isFalse();
  }
}
