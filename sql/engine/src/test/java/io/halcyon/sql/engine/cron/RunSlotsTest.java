package io.halcyon.sql.engine.cron;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RunSlotsTest {
  @Test
  void manyRolesOfOneDatabaseLeaveASlotToAnother() {
    RunSlots slots = new RunSlots();

    assertThat(IntStream.range(0, 50).filter(job -> slots.tryAcquire(1, job, job))).hasSize(29);
    assertThat(slots.tryAcquire(2, 0, 100)).isTrue();
  }
}
