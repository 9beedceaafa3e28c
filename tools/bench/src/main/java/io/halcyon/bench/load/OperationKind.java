package io.halcyon.bench.load;

import java.util.Locale;

/// The kinds of operation that a client runs.
public enum OperationKind {
  GET,
  PUT,
  INSERT,
  SCAN,
  READ_MODIFY_WRITE,
  /// A transaction of a {@link TransferTarget}; in no mix of key-value operations.
  TRANSFER,
  /// Any other transaction of a {@link TransactionTarget}.
  TRANSACTION;

  /// Returns the name used in results.
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
