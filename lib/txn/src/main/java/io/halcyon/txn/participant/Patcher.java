package io.halcyon.txn.participant;

import io.halcyon.txn.record.Value;
import org.jspecify.annotations.Nullable;

/// Knows what the values of patches mean. Made by the shell, asked at the leader (S2).
public interface Patcher {
  /// Returns what a patch makes of a value; null if that is too large, or they do not go together.
  /// Changes nothing.
  @Nullable Value patched(Value stored, Value patch);

  /// Returns what a commit answers about the value that a patch has made, in place of its own
  /// answer; null for nothing. Such a patch must be on the anchor's shard.
  default @Nullable Value answer(Value patched, Value patch) {
    return null;
  }

  /// Returns whether a value may be removed by one who has not seen it.
  default boolean goesAlone(Value stored) {
    return true;
  }
}
