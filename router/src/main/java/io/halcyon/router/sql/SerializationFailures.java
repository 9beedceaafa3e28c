package io.halcyon.router.sql;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.TransactionMode.Isolation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;

/// Completes the hint of the serialization failures (40001) that are sent to clients, and counts
/// the recent ones that READ COMMITTED might have avoided. Thread-safe.
public final class SerializationFailures {
  /// For how long a failure counts as recent.
  public static final Duration WINDOW = Duration.ofMinutes(5);

  /// Failures within this time share a counter, which bounds the memory.
  private static final Duration BUCKET = Duration.ofSeconds(5);

  private static final String RETRY = "The transaction might succeed if retried.";
  private static final String WEAKER_DEFAULT =
      "For applications that do not retry, start the routers with"
          + " --default-isolation=read-committed (router.sql.default-isolation).";

  private static final class Bucket {
    private final long startNanos;
    private long count;

    Bucket(long startNanos) {
      this.startNanos = startNanos;
    }
  }

  private final PhysicalClock clock;
  private final Deque<Bucket> buckets = new ArrayDeque<>(); // guarded by this

  public SerializationFailures(PhysicalClock clock) {
    this.clock = clock;
  }

  /// Must be called once for each error that is sent to a client; returns the error to send.
  ///
  /// @param isolation the level of the transaction that has failed
  SqlError onSent(SqlError error, Isolation isolation) {
    if (!error.sqlState().equals(SqlState.SERIALIZATION_FAILURE) || isRaisedByUser(error)) {
      return error;
    }
    String hint = Objects.requireNonNullElse(error.hint(), RETRY);
    if (isolation == Isolation.READ_COMMITTED) {
      return error.withHint(hint);
    }
    count();
    return error.withHint(hint + " " + WEAKER_DEFAULT);
  }

  /// The first line of the context is the innermost PL/pgSQL statement.
  private static boolean isRaisedByUser(SqlError error) {
    String context = error.context();
    return context != null && context.lines().limit(1).anyMatch(line -> line.endsWith(" at RAISE"));
  }

  private synchronized void count() {
    long now = clock.monotonicNanos();
    expire(now);
    if (buckets.isEmpty() || now - buckets.getLast().startNanos >= BUCKET.toNanos()) {
      buckets.addLast(new Bucket(now));
    }
    buckets.getLast().count++;
  }

  /// Returns the number of failures at SERIALIZABLE or REPEATABLE READ within {@link #WINDOW}.
  public synchronized long recent() {
    expire(clock.monotonicNanos());
    return buckets.stream().mapToLong(bucket -> bucket.count).sum();
  }

  private void expire(long now) {
    while (!buckets.isEmpty() && now - buckets.getFirst().startNanos >= WINDOW.toNanos()) {
      buckets.removeFirst();
    }
  }
}
