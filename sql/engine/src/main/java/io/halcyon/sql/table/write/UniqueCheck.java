package io.halcyon.sql.table.write;

/// When a statement checks that its new unique keys are absent.
public enum UniqueCheck {
  /// It reads the keys before it writes them.
  IMMEDIATE,

  /// The commit checks the first batch of keys, unless the transaction has read anything by then.
  /// The transaction must not have written anything.
  FIRST_AT_COMMIT
}
