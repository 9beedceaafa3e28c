package io.halcyon.rpc;

import java.util.concurrent.atomic.AtomicInteger;

/// Tracks the gets of one request frame, so that their responses can be sent in one frame.
///
/// A router distributes the gets to several nodes, which respond independently. If it forwarded
/// each partial result immediately, those callers would send their next requests in a separate
/// frame, which would be split again. Frames would shrink until the CPUs are saturated, and a frame
/// costs as much as ten gets.
///
/// The stream's event loop adds all gets before it calls {@link #shouldWait}. Any thread may record
/// a response.
final class ResponseBatch {
  /// Fewer gets are not worth waiting for.
  private static final int GETS_MIN = 4;

  /// One get in this many is not waited for, because some gets wait for a write, which takes far
  /// longer.
  private static final int STRAGGLERS = 4;

  private final AtomicInteger answered = new AtomicInteger();
  private int gets;

  void addGet() {
    gets++;
  }

  void onResponse() {
    answered.incrementAndGet();
  }

  void stopWaiting() {
    gets = 0;
  }

  /// Returns whether enough responses are missing that the others should wait for them.
  boolean shouldWait() {
    return gets >= GETS_MIN && gets - answered.get() > gets / STRAGGLERS;
  }
}
