package io.halcyon.router.transact;

import io.halcyon.sql.memory.SpillSpace;
import java.util.concurrent.Executor;

/// What a router provides for large transactions.
///
/// @param space for their writes
/// @param workers runs their steps on virtual threads, instead of the event loops
public record LargeTransactions(SpillSpace space, Executor workers) {
  public LargeTransactions(SpillSpace space) {
    this(space, task -> Thread.ofVirtual().name("halcyon-large-transaction").start(task));
  }
}
