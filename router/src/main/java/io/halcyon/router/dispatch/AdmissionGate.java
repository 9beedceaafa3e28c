package io.halcyon.router.dispatch;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import org.jspecify.annotations.Nullable;

/// Decides whether the router takes work at all. A refusal is `Unavailable`: nothing was applied,
/// and another router may succeed. Thread-safe and lock-free.
///
/// | The router | New work | The next step of a transaction | Rollback, cancel |
/// |---|---|---|---|
/// | drains | refused | admitted | admitted |
/// | is cut off from all nodes | refused | refused | admitted |
public final class AdmissionGate {
  private static final Failure DRAINING = new Failure.Unavailable("the router is shutting down");
  private static final Failure CUT_OFF =
      new Failure.Unavailable("the router is cut off from the cluster: no node answers");

  private volatile boolean draining;
  private volatile boolean cutOff;

  /// Refuses new work from now on.
  public void drain() {
    draining = true;
  }

  public boolean isDraining() {
    return draining;
  }

  public void setCutOff(boolean value) {
    cutOff = value;
  }

  public boolean isCutOff() {
    return cutOff;
  }

  /// Returns why new work is refused; null if it is not.
  public @Nullable Failure checkNew() {
    return draining ? DRAINING : checkInProgress();
  }

  /// Returns why the next step of work in progress is refused; null if it is not.
  public @Nullable Failure checkInProgress() {
    return cutOff ? CUT_OFF : null;
  }

  /// @throws HalcyonException if new work is refused
  public void admitNew() {
    throwIfPresent(checkNew());
  }

  /// @throws HalcyonException if the next step of work in progress is refused
  public void admitInProgress() {
    throwIfPresent(checkInProgress());
  }

  private static void throwIfPresent(@Nullable Failure refusal) {
    if (refusal != null) {
      throw new HalcyonException(refusal);
    }
  }
}
