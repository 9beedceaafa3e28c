package io.halcyon.verify.database;

/// A database under test. Thread-safe.
public interface Database extends AutoCloseable {
  /// Returns what one client after the other speaks through; clients of different numbers prefer
  /// different routers. One thread at a time uses a session.
  Session session(int number);

  /// Returns the same over rows of a table, by SQL; {@link Tables#create} comes first.
  Session sqlSession(int number);

  /// Returns the same over tables of their own, which {@link Tables#runSchemaChangeJob} may be done
  /// to.
  Session reshapedSession(int number);

  /// Returns the same over pinned partitions, which {@link Tables#runSchemaChangeJob} moves.
  Session pinnedSession(int number);

  /// Returns the same over tables of their own, in which a read of several keys scans all rows.
  Session scanningSession(int number);

  /// Returns the same over tables of their own, which {@link Tables#shadow} may be done to.
  Session shadowedSession(int number);

  /// Returns the same over tables of their own, with a {@link Tables#ledger}.
  Session publishingSession(int number);

  /// Returns whether transactions over several keys are served.
  ///
  /// @throws io.halcyon.core.failure.HalcyonException if that cannot be found out
  boolean servesTransactions();

  @Override
  void close();
}
