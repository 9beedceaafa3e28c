package io.halcyon.router.audit;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.HashMap;
import java.util.Map;

/// Counts data accesses for each combination of user, address, operation, object and result. No
/// access is omitted, yet the trail does not grow with the load. Thread-safe.
final class AccessCounts {
  /// Maximum number of distinct entries between two flushes. Further accesses are counted only by
  /// user.
  private static final int USES_MAX = 10_000;

  /// @param from the client's address
  record Use(String user, String from, String operation, String object, boolean allowed) {}

  @GuardedBy("this")
  private Map<Use, Long> uses = new HashMap<>();

  synchronized void count(Use use) {
    boolean known = uses.size() < USES_MAX || uses.containsKey(use);
    uses.merge(
        known ? use : new Use(use.user, "", "", "too many to tell", use.allowed), 1L, Long::sum);
  }

  /// Returns the access counts since the previous call, and resets them.
  synchronized Map<Use, Long> take() {
    Map<Use, Long> taken = uses;
    uses = new HashMap<>();
    return taken;
  }
}
