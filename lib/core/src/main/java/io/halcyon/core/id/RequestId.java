package io.halcyon.core.id;

import org.jspecify.annotations.Nullable;

/// The idempotency key of a request. All retries share it, so the request is applied at most once
/// (invariant T3).
///
/// @param session 64 random bits that identify the client's session
/// @param sequence unique within the session
/// @param createdMillis the client's physical time in milliseconds since the Unix epoch. Servers
///   reject requests older than the retry window
public record RequestId(long session, long sequence, long createdMillis) {
  /// The size in bytes of the encoded form: `session (8) | sequence (8) | created (8)`.
  public static final int BYTES = 24;

  // Lock tables call these for every key. The generated methods are slow until they are optimized.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof RequestId id
        && sequence == id.sequence
        && session == id.session
        && createdMillis == id.createdMillis;
  }

  @Override
  public int hashCode() {
    return 31 * (31 * Long.hashCode(session) + Long.hashCode(sequence))
        + Long.hashCode(createdMillis);
  }
}
