package io.halcyon.sql.storage;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// How a transaction is to be run.
///
/// @param readAt packed timestamp of the snapshot; null for one of now
public record TransactionMode(
    Isolation isolation, boolean readOnly, boolean deferrable, @Nullable Long readAt) {
  public static final TransactionMode DEFAULT =
      new TransactionMode(Isolation.SERIALIZABLE, false, false, null);

  /// A snapshot, to look at.
  public static final TransactionMode LOOK =
      new TransactionMode(Isolation.SNAPSHOT, true, false, null);

  /// Returns whether another one sees the same.
  public boolean readsAs(TransactionMode other) {
    return isolation == other.isolation && Objects.equals(readAt, other.readAt);
  }

  /// Returns the same as of a packed timestamp, at which it may only read.
  public TransactionMode asOf(long timestamp) {
    return new TransactionMode(isolation, true, deferrable, timestamp);
  }

  /// How much of other transactions may be seen. What PostgreSQL calls repeatable read is
  /// `SNAPSHOT`; read uncommitted is `READ_COMMITTED`, as there.
  public enum Isolation {
    SERIALIZABLE,
    SNAPSHOT,
    READ_COMMITTED
  }

  public TransactionMode serializable() {
    return new TransactionMode(Isolation.SERIALIZABLE, readOnly, deferrable, readAt);
  }

  public TransactionMode withReadOnly(boolean only) {
    return new TransactionMode(isolation, only, deferrable, readAt);
  }
}
