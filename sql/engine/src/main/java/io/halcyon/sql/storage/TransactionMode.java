package io.halcyon.sql.storage;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The characteristics of a transaction.
///
/// @param readAt the packed timestamp of the snapshot; null to read current data
/// @param namedUncommitted whether the client asked for `READ_COMMITTED` as `READ UNCOMMITTED`,
///   which changes only how the level is shown
public record TransactionMode(
    Isolation isolation,
    boolean readOnly,
    boolean deferrable,
    @Nullable Long readAt,
    boolean namedUncommitted) {
  public TransactionMode(
      Isolation isolation, boolean readOnly, boolean deferrable, @Nullable Long readAt) {
    this(isolation, readOnly, deferrable, readAt, false);
  }

  public static final TransactionMode DEFAULT =
      new TransactionMode(Isolation.SERIALIZABLE, false, false, null);

  /// A read-only snapshot.
  public static final TransactionMode READ_ONLY_SNAPSHOT =
      new TransactionMode(Isolation.SNAPSHOT, true, false, null);

  /// Returns whether another mode has the same isolation level and read timestamp.
  public boolean hasSameSnapshotRules(TransactionMode other) {
    return isolation == other.isolation && Objects.equals(readAt, other.readAt);
  }

  /// Returns this mode, read-only and as of a packed timestamp.
  public TransactionMode asOf(long timestamp) {
    return new TransactionMode(isolation, true, deferrable, timestamp, namedUncommitted);
  }

  /// The isolation level. PostgreSQL's repeatable read is `SNAPSHOT`; read uncommitted is
  /// `READ_COMMITTED`, as in PostgreSQL.
  public enum Isolation {
    SERIALIZABLE,
    SNAPSHOT,
    READ_COMMITTED
  }

  public TransactionMode serializable() {
    return new TransactionMode(Isolation.SERIALIZABLE, readOnly, deferrable, readAt);
  }

  public TransactionMode withReadOnly(boolean only) {
    return new TransactionMode(isolation, only, deferrable, readAt, namedUncommitted);
  }
}
