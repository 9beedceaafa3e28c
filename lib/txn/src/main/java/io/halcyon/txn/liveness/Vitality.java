package io.halcyon.txn.liveness;

/// A guess at how a member is doing, from other signs than its requests for a lease. It decides how
/// soon the member is declared down, never whether that is safe.
public enum Vitality {
  /// Its process has ended.
  DEAD,
  /// Nothing is heard of it, so answers wait for its clock (C2).
  SILENT,
  /// Its clock is heard, so it holds no answer back.
  HEARD
}
