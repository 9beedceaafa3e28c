package io.halcyon.sql.memory;

import io.halcyon.sql.value.Batch;

/// Accounts for the memory of the values that expressions compute from a batch
/// (docs/internals/admission-control.md#statement-memory), and checks whether their statement is
/// cancelled.
@FunctionalInterface
public interface ExpressionMemory {
  /// Counts nothing.
  ExpressionMemory UNLIMITED = _ -> {};

  /// Reports that large values of `bytes` in total were allocated.
  ///
  /// @throws io.halcyon.sql.error.SqlError 53200 if the memory is not available
  void onAllocated(long bytes);

  /// Called before an expression is evaluated. Values computed from other rows are by now either
  /// accounted for elsewhere or unreachable.
  default void beforeEvaluation(Batch rows) {}

  /// Reports that an operator holds `bytes` of rows. The peak over all operators stays reserved
  /// until the statement ends.
  ///
  /// @throws io.halcyon.sql.error.SqlError 53200 if the memory is not available
  default void onRowsHeld(long bytes) {}

  /// Reports that a scan has read a page of `bytes`, which it holds until it reads the next one.
  ///
  /// @throws io.halcyon.sql.error.SqlError 53200 if the memory is not available
  default void onPageRead(long bytes) {}

  /// Throws if the statement is cancelled. It is cheap enough to call before each row that may be
  /// costly.
  default void checkNotCancelled() {}
}
