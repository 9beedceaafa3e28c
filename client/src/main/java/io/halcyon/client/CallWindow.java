package io.halcyon.client;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/// Bounds the calls that are on the wire; the others wait here, in order.
///
/// Sent all at once, a burst would wait in buffers instead, where its attempts time out, are made
/// again, and are carried out for nobody: a cluster at full speed that answers nothing in time. An
/// attempt that waits here costs the cluster nothing.
///
/// Thread-safe.
final class CallWindow {
  private final SequencedSet<Runnable> waiting = new LinkedHashSet<>();
  private int free;
  private boolean starting;

  CallWindow(int places) {
    this.free = places;
  }

  /// Runs `start` when it has a place, which is then its own until [#leave].
  ///
  /// @return false if it had to queue
  boolean enter(Runnable start) {
    synchronized (this) {
      if (free == 0 || starting) {
        waiting.add(start);
        return false;
      }
      free--;
    }
    start.run();
    return true;
  }

  /// Takes a call out of the queue; returns false if it has got its place meanwhile.
  synchronized boolean withdraw(Runnable start) {
    return waiting.remove(start);
  }

  /// Gives a place to the next in line.
  void leave() {
    synchronized (this) {
      free++;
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
    if (free == 0 || waiting.isEmpty()) {
      starting = false;
      return null;
    }
    free--;
    return waiting.removeFirst();
  }
}
