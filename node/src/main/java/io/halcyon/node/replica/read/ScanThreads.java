package io.halcyon.node.replica.read;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.runtime.Machine;
import java.util.concurrent.atomic.AtomicInteger;

/// Counts the pushed-down pages that the replicas of a node are evaluating. Thread-safe.
public final class ScanThreads {
  private final int cores;
  private final PhysicalClock clock;
  private final ScanQueue queue;
  private final AtomicInteger busy = new AtomicInteger();

  public ScanThreads(int cores, PhysicalClock clock) {
    this.cores = cores;
    this.clock = clock;
    this.queue = new ScanQueue(cores, clock);
  }

  /// Returns the reads that wait for a thread.
  public ScanQueue queue() {
    return queue;
  }

  public static ScanThreads ofMachine(PhysicalClock clock) {
    return new ScanThreads(Machine.current().cores(), clock);
  }

  /// Returns the number of cores that evaluate no page; 0 while the process lacks CPU. One is left
  /// to short requests while several tenants are active.
  int idle() {
    int usable = queue.queue().isShared() ? cores - 1 : cores;
    return clock.slowdown() > 1 ? 0 : Math.max(0, usable - busy.get());
  }

  /// Runs the evaluation of a page on the calling thread.
  void evaluate(Runnable page) {
    busy.incrementAndGet();
    try {
      page.run();
    } finally {
      busy.decrementAndGet();
    }
  }
}
