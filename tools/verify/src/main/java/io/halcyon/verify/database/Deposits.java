package io.halcyon.verify.database;

import java.util.List;

/// A ledger whose entries have serial keys and a running balance. The methods fail as those of
/// {@link Tables} do.
public interface Deposits {
  /// @param token identifies the deposit that has added the entry
  record Entry(long token, long balance) {}

  /// Creates the ledger with a balance of 0. Idempotent.
  void create();

  /// Adds an entry whose balance is one above that of the entry with the greatest key, in a
  /// serializable transaction. The client learns neither the key nor the balance.
  void deposit(long token);

  /// Returns the entries in the order of their keys.
  List<Entry> entries();
}
