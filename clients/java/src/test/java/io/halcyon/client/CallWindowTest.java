package io.halcyon.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CallWindowTest {
  private final CallWindow window = new CallWindow(256);
  private int onTheWire;

  @BeforeEach
  void manyCallsWait() {
    for (int i = 0; i < 10_000; i++) {
      var _ = window.enter(new Call(), 1);
    }
  }

  private final class Call implements Runnable {
    @Override
    public void run() {
      onTheWire++;
    }
  }

  private void end(int calls, Runnable how) {
    for (int i = 0; i < calls; i++) {
      how.run();
      onTheWire--;
      window.leave(1);
    }
  }

  @Test
  void callsThatAreShedTogetherHalveItOnce() {
    int sent = window.generation();
    end(256, () -> window.congested(sent));
    assertThat(onTheWire).isEqualTo(128);
  }

  @Test
  void aLargeCallTakesManyPlacesButNeverAll() {
    CallWindow own = new CallWindow(64);
    int large = own.placesOf(1 << 20);
    assertThat(own.enter(new Call(), large)).isTrue();
    assertThat(own.enter(new Call(), large)).isTrue();
    assertThat(own.enter(new Call(), large)).isFalse();
    assertThat(own.enter(new Call(), large)).isFalse();
    int before = onTheWire;
    own.leave(large);
    assertThat(onTheWire).isEqualTo(before + 1);
  }

  @Test
  void itNeverClosesAndOpensAgainStepByStep() {
    end(256, () -> window.congested(window.generation()));
    assertThat(onTheWire).isEqualTo(CallWindow.STEP);
    end(CallWindow.STEP, () -> window.answered(1));
    assertThat(onTheWire).isEqualTo(2 * CallWindow.STEP);
    end(5_000, () -> window.answered(1));
    assertThat(onTheWire).isEqualTo(256);
  }
}
