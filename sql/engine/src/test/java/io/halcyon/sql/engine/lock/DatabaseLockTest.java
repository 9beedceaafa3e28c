package io.halcyon.sql.engine.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// Which DDL pays a request for its database's lock.
class DatabaseLockTest {
  private static final String CREATE = "create temp table t (id int primary key)";

  private final InMemoryStorage storage = new InMemoryStorage();
  private final SessionRunner sql = new SessionRunner(storage);

  /// Returns the number of transactions that a statement begins in order to hold locks.
  private int lockHolders(String statement) {
    Thread session = Thread.currentThread();
    AtomicInteger begun = new AtomicInteger();
    storage.keeping = () -> begun.addAndGet(Thread.currentThread().equals(session) ? 1 : 0);
    sql.run(statement);
    return begun.get();
  }

  @Test
  void autocommitDdlThatLocksNoTableDoesNotLockTheDatabase() {
    assertThat(lockHolders(CREATE)).isZero();
    assertThat(lockHolders("drop table t")).isZero();
  }

  @Test
  void ddlThatMoreStatementsMayFollowLocksTheDatabase() {
    sql.run("begin");

    assertThat(lockHolders(CREATE)).isOne();
  }
}
