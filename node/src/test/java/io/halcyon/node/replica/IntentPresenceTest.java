package io.halcyon.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class IntentPresenceTest {
  private final IntentPresence intents = new IntentPresence();

  @Test
  void intentsCountUntilTheStoreIsFoundWithout() {
    assertThat(intents.possible()).isFalse();
    intents.arrived();
    intents.recheck(() -> true);
    assertThat(intents.possible()).isTrue();
    intents.recheck(() -> false);
    assertThat(intents.possible()).isFalse();
  }

  @Test
  void whatArrivesAfterTheStoreWasLookedAtIsNotForgotten() {
    intents.arrived();
    intents.recheck(() -> {
      intents.arrived();
      return false;
    });
    assertThat(intents.possible()).isTrue();
  }
}
