package io.halcyon.sql.execute.join;

import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.value.Batch;
import org.jspecify.annotations.Nullable;

/// Holds the hash table of a join for the later rounds of a recursion. Owned by one thread.
public final class KeptJoinTable implements AutoCloseable {
  private final OperatorMemory memory;
  private @Nullable JoinTable table;

  public KeptJoinTable(OperatorMemory memory) {
    this.memory = memory;
  }

  /// Returns null until a round has built the table.
  @Nullable JoinTable table() {
    return table;
  }

  /// Keeps a table if there is memory for it.
  void offer(JoinTable built, Batch rows, int entryBytes) {
    if (memory.offer(rows, entryBytes)) {
      table = built;
    }
  }

  @Override
  public void close() {
    table = null;
    memory.close();
  }
}
