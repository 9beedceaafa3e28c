package io.halcyon.sql.engine.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.hlc.SystemClock;
import io.halcyon.sql.catalog.store.LeaseStore;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.error.SqlError;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// Which DDL pays a request for its database's locks, and what ends a wait for them.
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

  @Test
  void aCancelEndsTheWaitForAMoveThatHasStopped() {
    for (int lock : MetadataLocks.databaseLocks(1, true)) {
      AtomicInteger requests = new AtomicInteger();
      byte[] held = LeaseStore.metadataLockKey(lock);
      storage.contended = key -> Arrays.equals(key, held) && requests.incrementAndGet() < 100;
      var timeout = new LockWaitTimeout(SystemClock.INSTANCE, () -> requests.get() >= 5, 0);
      try (SharedMetadataLocks locks = new SharedMetadataLocks(storage)) {
        var _ = locks.register(List.of(lock));

        assertThatThrownBy(() -> locks.acquireAll(1, timeout, () -> {}))
            .isInstanceOfSatisfying(
                SqlError.class, error -> assertThat(error.sqlState()).isEqualTo("57014"));
      }
      assertThat(requests).hasValue(5);
    }
  }
}
