package io.halcyon.router.txn.kv;

import com.google.protobuf.ByteString;

/// A key's value as a program sees it after its steps so far.
///
/// @param timestamp the version's timestamp; {@link #OWN_WRITE} if the program wrote it
/// @param expiresAtMillis 0 for never
record ProgramValue(ByteString value, long timestamp, long expiresAtMillis) {
  /// The timestamp of the program's own write. It compares as the newest version, and becomes the
  /// commit timestamp in results.
  static final long OWN_WRITE = Long.MAX_VALUE;
}
