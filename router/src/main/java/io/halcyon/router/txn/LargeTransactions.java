package io.halcyon.router.txn;

import io.halcyon.sql.memory.SpillSpace;
import java.util.concurrent.Executor;

/// The resources that a router provides for large transactions.
///
/// @param space the disk space to which their writes spill
/// @param workers runs their steps on virtual threads instead of the event loops
public record LargeTransactions(SpillSpace space, Executor workers) {
  public LargeTransactions(SpillSpace space) {
    this(space, task -> Thread.ofVirtual().name("halcyon-large-transaction").start(task));
  }
}
