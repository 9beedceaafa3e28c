package io.halcyon.router.activity;

import io.halcyon.core.testing.Eventually;
import java.lang.management.ManagementFactory;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CarrierSchedulerTest {
  private final AtomicInteger computing = new AtomicInteger();
  private final AtomicBoolean done = new AtomicBoolean();

  /// The JVM starts one carrier when it is allowed two more, and that one takes either thread.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aShortThreadRunsThatIsQueuedBesideALongOne(boolean first) throws InterruptedException {
    int cores = CarrierScheduler.usualCount();
    ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class).setParallelism(cores);
    try (ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor()) {
      for (int i = 0; i < cores; i++) {
        queue(this::compute);
      }
      Eventually.holds("all carriers to be taken", () -> computing.get() >= cores);
      Runnable brief = () -> done.set(true);
      queue(first ? brief : this::compute);
      queue(first ? this::compute : brief);

      try (var _ = CarrierScheduler.watch(loop)) {
        Eventually.holds("the short thread to run", done::get);
      }
    } finally {
      done.set(true);
    }
  }

  /// Each platform thread submits to a queue of its own.
  private static void queue(Runnable task) throws InterruptedException {
    Thread.ofPlatform().start(() -> Thread.startVirtualThread(task)).join();
  }

  private void compute() {
    computing.incrementAndGet();
    while (!done.get()) {
      CarrierScheduler.keepSpare();
    }
  }
}
