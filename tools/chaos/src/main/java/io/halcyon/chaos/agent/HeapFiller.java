package io.halcyon.chaos.agent;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Fills a server's heap to simulate a memory leak, and releases it again. It polls, because the
/// server's garbage becomes free memory only after a collection.
final class HeapFiller implements Runnable {
  private static final int PIECE_BYTES = 1 << 20;
  private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final Controls controls;
  private final Runtime runtime = Runtime.getRuntime();
  private final List<byte[]> held = new ArrayList<>();

  HeapFiller(Controls controls) {
    this.controls = controls;
  }

  @Override
  public void run() {
    for (; ; ) {
      turn();
      LockSupport.parkNanos(PERIOD_NANOS);
    }
  }

  /// Allocates until only the requested amount of heap is free, or releases everything if there is
  /// no limit.
  void turn() {
    if (controls.heapLeftBytes() == 0) {
      held.clear();
    } else {
      // Reported first: filling is slow, and the server may run out of memory after the fault's
      // duration has elapsed.
      controls.heapHeld((held.size() + 1L) * PIECE_BYTES);
      while (tooMuchIsFree()) {
        held.add(new byte[PIECE_BYTES]);
      }
    }
    controls.heapHeld((long) held.size() * PIECE_BYTES);
  }

  private boolean tooMuchIsFree() {
    long left = controls.heapLeftBytes();
    return left > 0 && freeBytes() > left + PIECE_BYTES;
  }

  private long freeBytes() {
    return runtime.maxMemory() - runtime.totalMemory() + runtime.freeMemory();
  }
}
