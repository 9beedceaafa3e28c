package io.halcyon.router.peers;

import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Set;

/// Tracks the peer routers, to detect when one has left and its counters are lost. Thread-safe.
final class KnownRouters {
  private static final int ABSENT_MAX = 256;

  private final Set<Long> present = new HashSet<>();
  // When each absent router was first missed, the oldest first.
  private final LinkedHashMap<Long, Long> absent = new LinkedHashMap<>();
  private long lostMillis;

  synchronized void markPresent(long router) {
    absent.remove(router);
    present.add(router);
  }

  synchronized int presentCount() {
    return present.size();
  }

  /// Records which routers responded to a broadcast request.
  ///
  /// @return the latest time at which a router may have left; 0 if none has
  synchronized long recordResponders(Collection<Long> routers, long nowMillis) {
    present.forEach(router -> absent.put(router, nowMillis));
    present.clear();
    routers.forEach(this::markPresent);
    while (absent.size() > ABSENT_MAX) {
      unknownUntil(absent.pollFirstEntry().getValue());
    }
    return absent.values().stream().reduce(lostMillis, Math::max);
  }

  /// Records that routers may have left undetected up to the given time.
  synchronized void unknownUntil(long millis) {
    lostMillis = Math.max(lostMillis, millis);
  }
}
