package io.halcyon.txn.coordinator;

import io.halcyon.txn.record.Value;

/// How many writes a session may queue for [Coordinator#buffer]. No write within the allowance can
/// exceed a limit or change the transaction's state, so the session need not wait for a result. The
/// next command ends the allowance. Owned by the session's thread.
public final class WriteAllowance {
  private int writes;
  private long bytes;

  WriteAllowance(int writes, long bytes) {
    this.writes = writes;
    this.bytes = bytes;
  }

  /// Deducts a write, and returns whether it was within the allowance.
  public boolean tryTake(TxnCommand.Put put) {
    Value value = put.value();
    long size = RequestChunker.size(put.key()) + (value == null ? 0 : value.bytes().length);
    if (writes <= 0 || size > bytes) {
      return false;
    }
    writes--;
    bytes -= size;
    return true;
  }
}
