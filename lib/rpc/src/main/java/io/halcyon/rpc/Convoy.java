package io.halcyon.rpc;

import java.util.concurrent.atomic.AtomicInteger;

/// The gets of one frame, whose answers should leave together.
///
/// A router hands them to several nodes, and each node answers by itself. If every such part were
/// passed on as it comes, its callers would come back in a frame of their own, which is split
/// again: frames get smaller until the processors are full, and a frame costs as much as ten gets.
///
/// Counted by the stream's event loop before it looks at {@link #awaited}; answered by any thread.
final class Convoy {
  /// Fewer gets are not worth a wait.
  private static final int GETS_MIN = 4;

  /// This part is not waited for: some gets wait for a write, which takes far longer.
  private static final int STRAGGLERS = 4;

  private final AtomicInteger answered = new AtomicInteger();
  private int gets;

  void join() {
    gets++;
  }

  void answered() {
    answered.incrementAndGet();
  }

  void giveUp() {
    gets = 0;
  }

  /// Returns whether so many of its answers are missing that the others should wait for them.
  boolean awaited() {
    return gets >= GETS_MIN && gets - answered.get() > gets / STRAGGLERS;
  }
}
