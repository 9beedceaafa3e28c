package io.halcyon.client;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Bounds the calls that are on the wire; the others wait here, in order.
///
/// Sent all at once, a burst would wait in buffers instead, where its attempts time out, are made
/// again, and are carried out for nobody: a cluster at full speed that answers nothing in time. An
/// attempt that waits here costs the cluster nothing.
///
/// Many clients together would still send too much, so each finds its share as TCP does: the window
/// halves at a sign of congestion and grows by a step with each window of calls without one (Chiu
/// and Jain, "Analysis of the Increase and Decrease Algorithms for Congestion Avoidance", 1989).
///
/// A large call takes as many places as small ones of the same bytes would.
///
/// Thread-safe.
final class CallWindow {
  /// By so many places it grows, and it never has fewer.
  static final int STEP = 32;

  private static final int BYTES_OF_A_PLACE = 4096;

  // With the places that each needs.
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

  /// Returns how many places a call with a body of so many bytes takes: never so many that it would
  /// keep all others waiting by itself.
  int placesOf(int bytes) {
    return Math.max(1, Math.min(bytes / BYTES_OF_A_PLACE, places / 2));
  }

  int places() {
    return places;
  }

  /// Returns what an attempt that is sent now tells [#congested].
  int generation() {
    return halvings;
  }

  /// An attempt was shed, or answered late. Of those that were under way together only the first
  /// counts.
  synchronized void congested(int generation) {
    if (generation == halvings) {
      halvings = generation + 1;
      places = Math.max(STEP, places / 2);
      answeredInTime = 0;
    }
  }

  /// An attempt was answered in good time; its [#leave] follows.
  synchronized void answered(int size) {
    answeredInTime += size;
    if (answeredInTime >= places) {
      answeredInTime = 0;
      places = Math.min(placesMax, places + STEP);
    }
  }

  /// Returns whether more calls have a place than there are now.
  synchronized boolean overfull() {
    return taken > places;
  }

  /// Runs `start` when there is a place; it has all that it needs then, until [#leave].
  ///
  /// @param size how many places it takes
  /// @return false if it had to queue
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

  /// Takes a call out of the queue; returns false if it has got its place meanwhile.
  synchronized boolean withdraw(Runnable start) {
    return waiting.remove(start) != null;
  }

  /// Gives places to the next in line.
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
