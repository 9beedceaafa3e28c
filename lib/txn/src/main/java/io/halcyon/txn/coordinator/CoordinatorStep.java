package io.halcyon.txn.coordinator;

import java.util.ArrayList;
import java.util.List;

/// The context of one coordinator step: its time and the effects produced so far.
final class CoordinatorStep {
  private final long millis;
  private final List<Effect> effects = new ArrayList<>();

  CoordinatorStep(long millis) {
    this.millis = millis;
  }

  long millis() {
    return millis;
  }

  void add(Effect effect) {
    effects.add(effect);
  }

  List<Effect> effects() {
    return List.copyOf(effects);
  }
}
