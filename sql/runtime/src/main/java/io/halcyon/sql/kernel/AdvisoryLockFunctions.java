package io.halcyon.sql.kernel;

import io.halcyon.sql.context.AdvisoryLock;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The advisory lock functions.
final class AdvisoryLockFunctions {
  private AdvisoryLockFunctions() {}

  static void define(KernelTable table) {
    for (boolean shared : new boolean[] {false, true}) {
      String ending = shared ? "_shared" : "";
      for (String key : new String[] {"_int8", "_int4"}) {
        for (boolean ofTransaction : new boolean[] {false, true}) {
          String kind = ofTransaction ? "xact_lock" : "lock";
          table.any(
              "pg_advisory_" + kind + ending + key,
              (a, session) -> {
                var _ =
                    session.services().advisoryLocks().lock(lock(a, shared, ofTransaction), true);
                // A void result is represented as an empty string.
                return "";
              });
          table.any(
              "pg_try_advisory_" + kind + ending + key,
              (a, session) ->
                  session.services().advisoryLocks().lock(lock(a, shared, ofTransaction), false));
        }
        table.any(
            "pg_advisory_unlock" + ending + key,
            (a, session) -> session.services().advisoryLocks().unlock(lock(a, shared, false)));
      }
    }
    table.any(
        "pg_advisory_unlock_all",
        (_, session) -> {
          session.services().advisoryLocks().unlockAll();
          return "";
        });
  }

  private static AdvisoryLock lock(
      @Nullable Object[] arguments, boolean shared, boolean ofTransaction) {
    if (arguments.length == 1) {
      return new AdvisoryLock(
          0, (Long) Objects.requireNonNull(arguments[0]), shared, ofTransaction);
    }
    long high = (Integer) Objects.requireNonNull(arguments[0]);
    long low = (Integer) Objects.requireNonNull(arguments[1]);
    return new AdvisoryLock(1, (high << 32) | (low & 0xffff_ffffL), shared, ofTransaction);
  }
}
