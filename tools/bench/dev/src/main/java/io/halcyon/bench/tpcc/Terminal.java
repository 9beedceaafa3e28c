package io.halcyon.bench.tpcc;

import io.halcyon.core.failure.SqlState;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// One emulated user, with a home warehouse and district (clause 5.2). Owned by one thread.
final class Terminal {
  /// Serialization failure and deadlock.
  private static final Set<String> RETRYABLE =
      Set.of(SqlState.SERIALIZATION_FAILURE, SqlState.DEADLOCK_DETECTED);

  private final Session session;
  private final Generator random;
  private final Results results;
  private final int warehouse;
  private final int district;

  /// @param number counted from 0; consecutive terminals have different warehouses
  Terminal(Session session, Scale scale, int number, long seed, Results results) {
    this.session = session;
    this.random = new Generator(seed + 1 + number, scale);
    this.results = results;
    this.warehouse = number % scale.warehouses() + 1;
    this.district = number / scale.warehouses() % Scale.DISTRICTS + 1;
  }

  /// Runs until the end of the measurement interval.
  ///
  /// @param waits whether to wait for keying and think times
  void run(boolean waits) throws SQLException, InterruptedException {
    while (nanosLeft() > 0) {
      runDeck(waits);
    }
  }

  void runDeck(boolean waits) throws SQLException, InterruptedException {
    for (TransactionType type : random.shuffled(TransactionType.deck())) {
      pause(waits ? type.keyingTime() : Duration.ZERO);
      execute(type, type.generate(random, warehouse, district));
      pause(waits ? random.thinkTime(type.meanThinkTime()) : Duration.ZERO);
    }
  }

  private void execute(TransactionType type, Transaction transaction) throws SQLException {
    long start = System.nanoTime();
    for (int retries = 0; nanosLeft() > 0; retries++) {
      try {
        boolean commits = transaction.run(session);
        if (commits) {
          session.commit();
        } else {
          session.rollback();
        }
        results.completed(type, start, commits, retries);
        return;
      } catch (SQLException e) {
        if (!RETRYABLE.contains(String.valueOf(e.getSQLState()))) {
          throw new SQLException(type.title() + " failed: " + e.getMessage(), e.getSQLState(), e);
        }
        session.rollback();
      }
    }
  }

  private void pause(Duration time) throws InterruptedException {
    new CountDownLatch(1).await(Math.min(time.toNanos(), nanosLeft()), TimeUnit.NANOSECONDS);
  }

  private long nanosLeft() {
    return results.endNanos() - System.nanoTime();
  }
}
