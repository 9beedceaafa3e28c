package io.halcyon.router.txn.kv;

import io.halcyon.proto.v1.Fence;
import io.halcyon.txn.record.Key;

/// The commands of a transaction session that concern leases and locks. They block, and throw
/// `HalcyonException` to end the transaction.
public interface LeaseStatements {
  void fence(KvTransaction txn, Fence fence);

  /// Checks a fence in a new snapshot, outside any transaction.
  void checkNow(Fence fence);

  void attach(KvTransaction txn, long lease, long role, Key key);
}
