package io.halcyon.checker.report;

/// A fault that was injected into the cluster, timed by the history's clock.
///
/// @param toNanos when it was healed; Long.MAX_VALUE if never
public record Fault(String name, long fromNanos, long toNanos) {
  /// @throws IllegalArgumentException if it ends before it begins
  public Fault {
    if (toNanos < fromNanos) {
      throw new IllegalArgumentException("fault " + name + " ends before it begins");
    }
  }
}
