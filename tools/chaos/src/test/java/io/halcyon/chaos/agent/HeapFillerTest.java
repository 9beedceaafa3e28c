package io.halcyon.chaos.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HeapFillerTest {
  @TempDir Path directory;

  @Test
  void holdsWhatTheServerMayNotHaveAndGivesItBack() {
    Controls controls = Controls.open(directory.resolve("controls"));
    HeapFiller filler = new HeapFiller(controls);
    Runtime runtime = Runtime.getRuntime();
    long free = runtime.maxMemory() - runtime.totalMemory() + runtime.freeMemory();

    controls.heapLeft(free - (20L << 20));
    filler.turn();
    assertThat(controls.heapHeldBytes()).isPositive();

    controls.heapLeft(0);
    filler.turn();
    assertThat(controls.heapHeldBytes()).isZero();
  }
}
