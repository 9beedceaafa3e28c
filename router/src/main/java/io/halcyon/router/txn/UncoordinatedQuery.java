package io.halcyon.router.txn;

/// A query that reads without a coordinator. It counts as an open transaction while it is
/// [registered][Transactions#register]. Its methods may be called from any thread.
public interface UncoordinatedQuery {
  /// Returns the id of the SQL session that began the query; 0 for none.
  int session();

  /// Called on the event loop at each tick of the transactions' timer.
  void tick();

  void rollback();
}
