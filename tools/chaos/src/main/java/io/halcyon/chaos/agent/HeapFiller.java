package io.halcyon.chaos.agent;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Takes the memory of a server away, as a leak in it would, and gives it back. Looks every now and
/// then, because what the server no longer needs becomes free only when it is collected.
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

  /// Holds so much that the server has what it may have, or nothing if it may have all.
  void turn() {
    if (controls.heapLeftBytes() == 0) {
      held.clear();
    } else {
      // Said first: filling takes long, and the server may end of it after the fault's time is
      // over.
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
