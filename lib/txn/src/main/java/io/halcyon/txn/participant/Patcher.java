package io.halcyon.txn.participant;

import io.halcyon.txn.record.Value;
import org.jspecify.annotations.Nullable;

/// Applies patches to stored values. The host provides it, and only the leader calls it (S2).
public interface Patcher {
  /// Returns the patched value; null if it is too large or the patch does not apply. Has no side
  /// effects.
  @Nullable Value patched(Value stored, Value patch);

  /// Returns the response that a commit stores for a patched value, in place of its own response;
  /// null for none. A patch with such a response must be on the anchor's shard.
  default @Nullable Value response(Value patched, Value patch) {
    return null;
  }

  /// Returns whether a value may be deleted without being read first.
  default boolean allowsBlindDelete(Value stored) {
    return true;
  }
}
