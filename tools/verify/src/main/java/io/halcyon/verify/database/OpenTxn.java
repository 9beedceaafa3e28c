package io.halcyon.verify.database;

/// An explicit transaction. Closing it without a commit rolls it back.
public interface OpenTxn extends Txn, AutoCloseable {
  /// @throws io.halcyon.core.failure.HalcyonException whose failure indicates whether the commit
  ///   may have taken effect
  void commit();

  @Override
  void close();
}
