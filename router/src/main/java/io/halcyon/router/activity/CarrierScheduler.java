package io.halcyon.router.activity;

import io.halcyon.core.hlc.SystemClock;
import io.halcyon.router.dispatch.LoopTimer;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import jdk.management.VirtualThreadSchedulerMXBean;

/// Prevents CPU-bound statements from starving other sessions
/// (docs/internals/admission-control.md#cpu).
///
/// Sessions are virtual threads, which the JVM never preempts, on one carrier thread per core. When
/// all carriers are busy or a thread is queued, this class starts a virtual thread as a probe.
/// While the probe is not scheduled, it adds carriers, among which the operating system shares the
/// cores. It removes them again when they are idle. While the process lacks CPU it probes less
/// often, and keeps spare carriers instead.
///
/// The carriers belong to the whole process. Runs on an event loop.
public final class CarrierScheduler implements AutoCloseable {
  private static final Duration TICK = Duration.ofMillis(50);

  /// The JVM's default of `jdk.virtualThreadScheduler.maxPoolSize`.
  private static final int MAX = 256;

  /// A large transaction can occupy two carriers: one for its session and one for its strand.
  private static final int SPARE = 2;

  private static final VirtualThreadSchedulerMXBean SCHEDULER =
      ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
  private static final int USUAL = SCHEDULER.getParallelism();
  private static final AtomicBoolean SPARE_WANTED = new AtomicBoolean();

  private final ScheduledExecutorService loop;
  private volatile boolean probeWaits;
  private volatile boolean closed;

  private CarrierScheduler(ScheduledExecutorService loop) {
    this.loop = loop;
  }

  /// Starts monitoring the scheduler, until the result is closed.
  public static CarrierScheduler watch(ScheduledExecutorService loop) {
    CarrierScheduler carriers = new CarrierScheduler(loop);
    carriers.later();
    return carriers;
  }

  /// Returns the current number of carrier threads. Callable from any thread.
  public static int count() {
    return SCHEDULER.getParallelism();
  }

  /// Returns the number of carriers of an idle process, which is that of its cores.
  public static int usualCount() {
    return USUAL;
  }

  /// Keeps carriers for short statements until the next tick, because long ones occupy the usual
  /// ones. Callable from any thread.
  static void keepSpare() {
    SPARE_WANTED.set(true);
  }

  private void later() {
    var _ = LoopTimer.after(loop, TICK.toNanos() * SystemClock.INSTANCE.slowdown(), this::tick);
  }

  private void tick() {
    if (closed) {
      return;
    }
    later();
    int carriers = count();
    int taken = SCHEDULER.getMountedVirtualThreadCount();
    boolean spare = SPARE_WANTED.getAndSet(false) || SystemClock.INSTANCE.lacksCpu();
    int least = spare ? Math.min(MAX, USUAL + SPARE) : USUAL;
    if (probeWaits) {
      if (carriers < MAX) {
        SCHEDULER.setParallelism(Math.min(MAX, carriers + 1 + carriers / 4));
        wake();
      }
    } else if (carriers < least) {
      SCHEDULER.setParallelism(least);
    } else {
      if (carriers > least && taken + 1 < carriers) {
        SCHEDULER.setParallelism(carriers - 1);
      }
      // Threads can be queued beside a carrier that has not been started. The probe starts it.
      if (taken >= carriers || SCHEDULER.getQueuedVirtualThreadCount() > 0) {
        probeWaits = true;
        Thread.ofVirtual().name("halcyon-probe").start(() -> probeWaits = false);
      }
    }
  }

  /// The scheduler starts a carrier only when a task is submitted to an empty queue. This thread's
  /// queue holds the probe, so a new thread, which gets another queue, submits the task.
  private static void wake() {
    Thread.ofPlatform().daemon().start(() -> Thread.startVirtualThread(() -> {}));
  }

  @Override
  public void close() {
    closed = true;
  }
}
