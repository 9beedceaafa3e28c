package io.halcyon.router.access;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the audit log of data accesses to the logger `halcyon.audit`. Each call of {@link #write}
/// logs one line with a count for each combination of user, address, operation, object and result.
/// No access is omitted, yet the volume does not grow with the load. Thread-safe.
final class AuditTrail {
  private static final Logger log = LoggerFactory.getLogger("halcyon.audit");

  /// Maximum number of distinct entries between two flushes. Further accesses are counted only by
  /// user.
  private static final int USES_MAX = 10_000;

  /// @param from the client's address
  record Use(String user, String from, String operation, String object, boolean allowed) {}

  @GuardedBy("this")
  private Map<Use, Long> uses = new HashMap<>();

  void recordAccess(Caller caller, String operation, String object, boolean allowed) {
    Use use = new Use(caller.name(), caller.from(), operation, object, allowed);
    synchronized (this) {
      boolean known = uses.size() < USES_MAX || uses.containsKey(use);
      uses.merge(
          known ? use : new Use(use.user, "", "", "too many to tell", allowed), 1L, Long::sum);
    }
  }

  /// Returns the access counts since the previous call, and resets them.
  synchronized Map<Use, Long> take() {
    Map<Use, Long> taken = uses;
    uses = new HashMap<>();
    return taken;
  }

  /// Logs the accesses since the previous call.
  void write() {
    take()
        .forEach((use, count) ->
            log.atInfo()
                .addKeyValue("user", use.user)
                .addKeyValue("from", use.from)
                .addKeyValue("did", use.operation)
                .addKeyValue("object", use.object)
                .addKeyValue("allowed", use.allowed)
                .addKeyValue("count", count)
                .log("data used"));
  }
}
