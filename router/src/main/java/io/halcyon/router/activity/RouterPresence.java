package io.halcyon.router.activity;

import io.halcyon.proto.v1.RouterStatus;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// Remembers which routers this router has seen in the last hour, because the cluster state does
/// not list them. A router that disappears is missing, unless another has replaced it: one at the
/// same address, or one that appeared at about that time or later, as a restarted pod does.
/// Thread-safe.
public final class RouterPresence {
  private static final long REMEMBERED_MILLIS = Duration.ofHours(1).toMillis();

  /// A rolling restart starts the new router before it stops the old one.
  private static final long OVERLAP_MILLIS = Duration.ofMinutes(2).toMillis();

  private static final int ROUTERS_MAX = 1_024;

  /// A router that is gone and has not been replaced.
  public record Missing(String address, long lastSeenMillis) {}

  private static final class Seen {
    final String address;
    final long firstMillis;
    long lastMillis;
    boolean present;
    boolean replaced;

    /// Whether it may still count as the replacement of a router at another address.
    boolean spare;

    Seen(String address, long firstMillis, boolean spare) {
      this.address = address;
      this.firstMillis = firstMillis;
      this.spare = spare;
    }

    boolean isMissing() {
      return !present && !replaced;
    }
  }

  private final Map<Long, Seen> routers = new LinkedHashMap<>(); // guarded by this
  private long observedMillis; // guarded by this

  /// Records the routers that the nodes report, unless a later report has been recorded.
  public synchronized void observe(List<RouterStatus> found, long atMillis) {
    // A greater difference is a clock that was set back.
    if (atMillis < observedMillis && observedMillis - atMillis < OVERLAP_MILLIS) {
      return;
    }
    boolean first = observedMillis == 0;
    observedMillis = atMillis;
    routers.values().forEach(router -> router.present = false);
    for (RouterStatus router : found) {
      Seen seen =
          routers.computeIfAbsent(
              router.getId(), _ -> new Seen(router.getAddress(), atMillis, !first));
      seen.lastMillis = atMillis;
      seen.present = true;
      seen.replaced = false;
    }
    routers
        .values()
        .removeIf(router ->
            !router.present
                && (routers.size() > ROUTERS_MAX
                    || atMillis - router.lastMillis > REMEMBERED_MILLIS));
    for (Seen gone : missingRouters()) {
      replace(gone, other -> other.address.equals(gone.address));
    }
    for (Seen gone : missingRouters()) {
      replace(
          gone,
          other ->
              other.spare
                  && other.firstMillis > gone.firstMillis
                  && other.firstMillis >= gone.lastMillis - OVERLAP_MILLIS);
    }
  }

  private void replace(Seen gone, Predicate<Seen> fits) {
    routers.values().stream()
        .filter(other -> other.present && fits.test(other))
        .findFirst()
        .ifPresent(successor -> {
          successor.spare = false;
          gone.replaced = true;
        });
  }

  private List<Seen> missingRouters() {
    return routers.values().stream().filter(Seen::isMissing).toList();
  }

  /// Returns the missing routers, ordered by address.
  public synchronized List<Missing> missing() {
    return missingRouters().stream()
        .map(router -> new Missing(router.address, router.lastMillis))
        .sorted(Comparator.comparing(Missing::address))
        .toList();
  }

  public synchronized boolean isReplaced(long routerId) {
    Seen seen = routers.get(routerId);
    return seen != null && seen.replaced;
  }
}
