package io.halcyon.sql.session;

import io.halcyon.sql.statement.EngineSession;
import io.halcyon.sql.statement.Rows;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The executions of a driver's batch that run together (see {@link EngineSession#executeEach}).
/// Owned by the session's thread.
public final class BatchExecution {
  private final Supplier<List<Rows>> execute;
  private List<Rows> results = List.of();
  private boolean declined;

  BatchExecution(Supplier<List<Rows>> execute) {
    this.execute = execute;
  }

  /// Runs the executions. Once the engine has declined, they run one by one in every replay too.
  void run() {
    if (!declined) {
      results = execute.get();
      declined = results.isEmpty();
    }
  }

  /// Returns the result of an execution in the transaction's current attempt; null if it must run
  /// by itself.
  public @Nullable Rows result(int index) {
    return declined ? null : results.get(index);
  }
}
