package io.halcyon.checker.linearizability;

import io.halcyon.checker.history.Operation;
import org.jspecify.annotations.Nullable;

/// The sequential specification of an object. All methods are pure functions.
///
/// @param <S> the object's state; immutable, with equality
public interface Specification<S> {
  /// Returns the state before the first operation.
  S initial();

  /// Returns the state after the operation takes effect in `state`; null if its result is
  /// impossible in that state. An operation without a result is possible in every state.
  @Nullable S step(S state, Operation operation);

  /// Returns whether the operation, given its result, leaves every state in which it is possible
  /// unchanged.
  boolean changesNothing(Operation operation);

  /// Returns whether the operation is possible in every state and always leads to the same one.
  boolean overwrites(Operation operation);
}
