package io.halcyon.verify.database;

/// A counter that is stored in every row of a table, so that each increment is a large transaction.
///
/// Methods fail as those of {@link Tables} do. Rows that disagree are a {@link
/// WrongAnswerException}.
public interface BulkCounter {
  /// Creates the rows with the value 0. Idempotent.
  void create();

  /// Increments all rows in one transaction, and returns the new value.
  long increment();

  /// Returns the value of all rows.
  long readAll();

  /// Returns the value of one row.
  ///
  /// @param choice selects the row; may be arbitrarily large
  long readOne(int choice);
}
