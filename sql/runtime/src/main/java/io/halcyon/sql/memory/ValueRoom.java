package io.halcyon.sql.memory;

import io.halcyon.sql.value.Batch;

/// Answers for the memory of the values that expressions make of a batch
/// (docs/internals/admission-control.md#statement-memory), and says when their statement is to end.
@FunctionalInterface
public interface ValueRoom {
  /// Counts nothing.
  ValueRoom ANY = _ -> {};

  /// Large values were made, of so many bytes.
  ///
  /// @throws io.halcyon.sql.error.SqlError 53200 if there is no room for them
  void made(long bytes);

  /// An expression is about to be evaluated: what was made of other rows is kept by now, or gone.
  default void evaluating(Batch rows) {}

  /// A step of the statement holds rows of so many bytes by now. Room for the most that any has
  /// held is kept until the statement ends.
  ///
  /// @throws io.halcyon.sql.error.SqlError 53200 if there is none
  default void holding(long bytes) {}

  /// A scan has read a page of so many bytes, which it holds until it is asked for more.
  ///
  /// @throws io.halcyon.sql.error.SqlError 53200 if there is no room for it
  default void paged(long bytes) {}

  /// Fails if nobody wants the values any more. Cheap: asked before each row that may be costly.
  default void requireGoing() {}
}
