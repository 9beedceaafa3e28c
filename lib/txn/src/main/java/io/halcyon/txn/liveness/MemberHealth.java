package io.halcyon.txn.liveness;

/// An estimate of a member's health, from signals other than its lease requests. It affects how
/// soon the member is declared down, never whether that is safe.
public enum MemberHealth {
  /// The member's process has exited.
  DEAD,
  /// No messages arrive from the member, so responses wait for its clock (C2).
  SILENT,
  /// The member's clock still arrives, so it delays no response.
  HEARD
}
