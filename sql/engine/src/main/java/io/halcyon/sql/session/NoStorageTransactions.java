package io.halcyon.sql.session;

import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.retry.Restart;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.statement.TransactionControl;
import io.halcyon.sql.storage.TransactionOptions;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// The transaction control of a session that reads and writes no stored data. Only the session's
/// settings are transactional, and {@link SessionTransaction} restores those. Stateless.
enum NoStorageTransactions implements TransactionControl {
  INSTANCE;

  @Override
  public boolean hasRead() {
    return false;
  }

  @Override
  public void begin(TransactionOptions options) {}

  @Override
  public void change(TransactionOptions options) {}

  @Override
  public long useStartTime(long micros, boolean ofLaterStatement, BooleanSupplier replaceable) {
    return micros;
  }

  @Override
  public void reuseStartTime() {}

  @Override
  public void detach(Rows rows) {}

  @Override
  public void commit(Supplier<SessionContext> context) {}

  @Override
  public void rollback() {}

  @Override
  public void abort() {}

  @Override
  public boolean restart(Restart restart) {
    throw new IllegalStateException("a transaction without storage has no conflicts");
  }

  @Override
  public void savepoint(String name) {}

  @Override
  public void rollbackTo(String name) {}

  @Override
  public void release(String name) {}
}
