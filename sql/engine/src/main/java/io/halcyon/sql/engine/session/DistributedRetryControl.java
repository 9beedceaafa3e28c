package io.halcyon.sql.engine.session;

import io.halcyon.sql.engine.services.DistributedSessionServices;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.retry.Contention;
import io.halcyon.sql.statement.RetryControl;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The engine's part in a session's retries and replays. Owned by the session's thread.
record DistributedRetryControl(
    CurrentTransaction current,
    StatementScope scope,
    DistributedSessionServices services,
    ProcessMemory memory)
    implements RetryControl {
  @Override
  public <T> T runAsUnit(Supplier<T> work) {
    return scope.runAsUnit(work);
  }

  @Override
  public Contention contention() {
    return current.contended().contention(!current.mayBlockWriters());
  }

  @Override
  public long lockWaitMillis() {
    EngineTransaction transaction = current.attempt();
    boolean refuses =
        transaction != null
            && !current.attempts().isCommitting()
            && transaction.storage().refusesToWait();
    return refuses ? 1 : services.timeout().lockTimeoutMillis();
  }

  @Override
  public <T extends @Nullable Object> T withLockWait(long millis, Supplier<T> work) {
    services.limitLockWaits(millis);
    try {
      return work.get();
    } finally {
      services.limitLockWaits(0);
    }
  }

  @Override
  public MemoryBudget resultMemory() {
    return memory.statement(() -> false);
  }

  @Override
  public boolean revertAdvisoryLocks() {
    return services.locks().revert();
  }
}
