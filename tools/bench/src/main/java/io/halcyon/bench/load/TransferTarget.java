package io.halcyon.bench.load;

import io.halcyon.bench.load.TransactionTarget.Completion;

/// A system that moves amounts between accounts, each transfer in one transaction. Thread-safe.
///
/// Both accounts are read and both are written, the one with the lower number first.
public interface TransferTarget extends AutoCloseable {
  /// Returns a name for results.
  String name();

  /// Recreates the accounts 0 to `count` - 1, each with the same balance.
  void load(int count, long balance) throws InterruptedException;

  /// Moves an amount, durably and replicated; must not block the caller. Conflicting attempts are
  /// retried until one commits or the target's timeout expires.
  ///
  /// @param client number of the logical client, from 0
  void transfer(int client, int from, int to, long amount, Completion completion);

  /// Returns the sum of the balances of the first `count` accounts, all in one snapshot.
  long total(int count) throws InterruptedException;

  @Override
  void close();
}
