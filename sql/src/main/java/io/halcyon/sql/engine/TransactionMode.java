package io.halcyon.sql.engine;

import io.halcyon.sql.session.SessionServices;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// How a transaction is to be run.
///
/// @param readAt packed timestamp of the snapshot; null for one of now
/// @param lockTimeoutMillis how long to wait for a lock at most; 0 for ever
public record TransactionMode(
    Isolation isolation,
    boolean readOnly,
    boolean deferrable,
    @Nullable Long readAt,
    long lockTimeoutMillis) {
  public static final TransactionMode DEFAULT =
      new TransactionMode(Isolation.SERIALIZABLE, false, false, null, 0);

  /// A snapshot, to look at.
  public static final TransactionMode LOOK =
      new TransactionMode(Isolation.SNAPSHOT, true, false, null, 0);

  /// Returns whether another one sees the same.
  boolean readsAs(TransactionMode other) {
    return isolation == other.isolation && Objects.equals(readAt, other.readAt);
  }

  /// Returns the same as of a packed timestamp, at which it may only read.
  public TransactionMode asOf(long timestamp) {
    return new TransactionMode(isolation, true, deferrable, timestamp, lockTimeoutMillis);
  }

  /// Returns the same with what a session's settings say of locks.
  TransactionMode heeding(SessionServices session) {
    String timeout = session.setting("lock_timeout");
    return new TransactionMode(
        isolation, readOnly, deferrable, readAt, timeout == null ? 0 : Long.parseLong(timeout));
  }

  /// How much of other transactions may be seen. What PostgreSQL calls repeatable read is
  /// `SNAPSHOT`; read uncommitted is `READ_COMMITTED`, as there.
  public enum Isolation {
    SERIALIZABLE,
    SNAPSHOT,
    READ_COMMITTED
  }

  TransactionMode serializable() {
    return new TransactionMode(
        Isolation.SERIALIZABLE, readOnly, deferrable, readAt, lockTimeoutMillis);
  }

  TransactionMode withReadOnly(boolean only) {
    return new TransactionMode(isolation, only, deferrable, readAt, lockTimeoutMillis);
  }
}
