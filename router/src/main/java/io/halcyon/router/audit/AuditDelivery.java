package io.halcyon.router.audit;

import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Lets a log appender tell the audit trail that a record was not written, for which SLF4J has no
/// way.
public final class AuditDelivery {
  private static final ScopedValue<AtomicReference<@Nullable Exception>> FAILURE =
      ScopedValue.newInstance();

  private AuditDelivery() {}

  /// Reports that the event which this thread is logging was not written. Does nothing unless that
  /// is an audit record.
  public static void failed(Exception cause) {
    if (FAILURE.isBound()) {
      FAILURE.get().set(cause);
    }
  }

  /// Logs an event, and returns the failure that an appender has reported; null if there is none.
  static @Nullable Exception of(Runnable logging) {
    var failure = new AtomicReference<@Nullable Exception>();
    try {
      ScopedValue.where(FAILURE, failure).run(logging);
    } catch (RuntimeException e) {
      return e;
    }
    return failure.get();
  }
}
