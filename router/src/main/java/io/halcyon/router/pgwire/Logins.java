package io.halcyon.router.pgwire;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;

/// The connections that have not logged in yet, and so belong to no tenant. When there are too
/// many, the oldest gives way. Refusing the newest would let stalled clients keep an administrator
/// out. Thread-safe.
final class Logins {
  @GuardedBy("this")
  private final SequencedMap<Integer, Runnable> disconnects = new LinkedHashMap<>();

  synchronized void begin(int processId, Runnable disconnect) {
    disconnects.put(processId, disconnect);
  }

  /// Returns false if the login was displaced, or has already finished.
  synchronized boolean finish(int processId) {
    return disconnects.remove(processId) != null;
  }

  void displaceOldest() {
    Map.Entry<Integer, Runnable> oldest;
    synchronized (this) {
      oldest = disconnects.pollFirstEntry();
    }
    if (oldest != null) {
      oldest.getValue().run();
    }
  }
}
