package io.halcyon.client;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A congestion window that limits the calls in flight. Other calls wait here in FIFO order.
///
/// Without the window, a burst would wait in buffers, where its attempts would time out and be
/// retried. The cluster would then spend its capacity on abandoned attempts and complete no call in
/// time. An attempt that waits here costs the cluster nothing.
///
/// Many clients together could still overload the cluster, so each adapts its window by additive
/// increase and multiplicative decrease (AIMD), as TCP does. The window halves on congestion, and
/// grows by one step after each full window of calls without congestion (Chiu and Jain, "Analysis
/// of the Increase and Decrease Algorithms for Congestion Avoidance", 1989).
///
/// The window is measured in slots (`places`). A large call takes slots in proportion to its size.
///
/// Thread-safe.
final class CallWindow {
  /// The additive increase in slots, which is also the minimum window size.
  static final int STEP = 32;

  private static final int BYTES_OF_A_PLACE = 4096;

  // The queued calls, each with the number of slots that it needs.
  private final Map<Runnable, Integer> waiting = new LinkedHashMap<>();
  private final int placesMax;
  private volatile int places;
  private volatile int halvings;
  private int taken;
  private int answeredInTime;
  private boolean starting;

  CallWindow(int places) {
    this.placesMax = places;
    this.places = places;
  }

  /// Returns the number of slots for a body of this size. It is at most half the window, so that
  /// one call cannot block all others.
  int placesOf(int bytes) {
    return Math.max(1, Math.min(bytes / BYTES_OF_A_PLACE, places / 2));
  }

  int places() {
    return places;
  }

  /// Returns the generation that an attempt sent now must pass to [#congested].
  int generation() {
    return halvings;
  }

  /// Halves the window after an attempt was shed or its response was late. Of the attempts that
  /// were in flight together, only the first has this effect.
  synchronized void congested(int generation) {
    if (generation == halvings) {
      halvings = generation + 1;
      places = Math.max(STEP, places / 2);
      answeredInTime = 0;
    }
  }

  /// Records a timely response. The caller must still call [#leave].
  synchronized void answered(int size) {
    answeredInTime += size;
    if (answeredInTime >= places) {
      answeredInTime = 0;
      places = Math.min(placesMax, places + STEP);
    }
  }

  /// Returns whether more slots are taken than the window now has.
  synchronized boolean overfull() {
    return taken > places;
  }

  /// Runs `start` once a slot is free. The call then holds `size` slots until [#leave], even if
  /// that exceeds the window.
  ///
  /// @param size the number of slots
  /// @return false if the call was queued
  boolean enter(Runnable start, int size) {
    synchronized (this) {
      if (taken >= places || starting || !waiting.isEmpty()) {
        waiting.put(start, size);
        return false;
      }
      taken += size;
    }
    start.run();
    return true;
  }

  /// Removes a call from the queue. Returns false if it has already started.
  synchronized boolean withdraw(Runnable start) {
    return waiting.remove(start) != null;
  }

  /// Releases slots and starts queued calls.
  void leave(int size) {
    synchronized (this) {
      taken -= size;
      if (starting || waiting.isEmpty()) {
        return; // a loop, not a recursion: a call may leave as soon as it starts
      }
      starting = true;
    }
    for (Runnable start = next(); start != null; start = next()) {
      start.run();
    }
  }

  private synchronized @Nullable Runnable next() {
    if (taken >= places || waiting.isEmpty()) {
      starting = false;
      return null;
    }
    Map.Entry<Runnable, Integer> first = waiting.entrySet().iterator().next();
    Runnable start = first.getKey();
    taken += first.getValue();
    waiting.remove(start);
    return start;
  }
}
