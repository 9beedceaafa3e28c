package io.halcyon.raftstorage.engine.read;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;

/// The timestamp below which versions may have been garbage collected. It is raised durably before
/// anything is dropped. Readers check it after they read, so no reader mistakes a dropped version
/// for an absent one.
///
/// Thread-safe.
public final class GcHorizon {
  private volatile long horizon;

  public GcHorizon(long horizon) {
    this.horizon = horizon;
  }

  public long get() {
    return horizon;
  }

  /// Raises the horizon; callers are serialised.
  public void raise(long to) {
    horizon = to;
  }

  /// @throws HalcyonException with `OutOfRange` if `ts` lies below the horizon
  public void check(long ts) {
    long now = horizon;
    if (ts < now) {
      throw new HalcyonException(
          new Failure.OutOfRange(
              "timestamp "
                  + ts
                  + " is before the GC threshold, which is "
                  + now
                  + ": older versions were garbage collected or erased"));
    }
  }
}
