package io.halcyon.node.replica.state;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class IntentPresenceTest {
  private final IntentPresence intents = new IntentPresence();

  @Test
  void intentsCountUntilTheStoreIsFoundWithout() {
    assertThat(intents.mayHoldIntents()).isFalse();
    intents.recordArrival();
    intents.recheck(() -> true);
    assertThat(intents.mayHoldIntents()).isTrue();
    intents.recheck(() -> false);
    assertThat(intents.mayHoldIntents()).isFalse();
  }

  @Test
  void whatArrivesAfterTheStoreWasLookedAtIsNotForgotten() {
    intents.recordArrival();
    intents.recheck(() -> {
      intents.recordArrival();
      return false;
    });
    assertThat(intents.mayHoldIntents()).isTrue();
  }
}
