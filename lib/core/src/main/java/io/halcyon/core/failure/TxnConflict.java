package io.halcyon.core.failure;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// Describes a transaction conflict: its cause, the other transaction, the key and a remedy.
///
/// The key array is not copied, so the caller must not modify it afterwards.
///
/// @param other the other transaction's ID, as `txn list` shows it and `txn abort` accepts it;
///   empty if unknown
/// @param key the user key of the conflict; empty if it is unknown or the conflict was not on a
///   single key
/// @param waitedMillis how long this transaction waited for a lock
/// @param hint a suggested remedy, phrased as a clause
public record TxnConflict(Cause cause, String other, byte[] key, long waitedMillis, String hint) {
  /// The kind of conflict, with its PostgreSQL SQLSTATE.
  public enum Cause {
    /// A key or range that the transaction read has changed.
    READ_CHANGED(SqlState.SERIALIZATION_FAILURE),
    /// A key that the transaction writes has a version newer than its snapshot.
    WRITE_CHANGED(SqlState.SERIALIZATION_FAILURE),
    /// The transaction was the youngest in a deadlock, and was chosen as the victim.
    DEADLOCK(SqlState.DEADLOCK_DETECTED),
    /// Another transaction holds the lock, and the statement specified `NOWAIT`.
    LOCK_NOT_AVAILABLE(SqlState.LOCK_NOT_AVAILABLE),
    /// The wait for a lock timed out.
    LOCK_TIMEOUT(SqlState.LOCK_NOT_AVAILABLE),
    /// Another transaction or an operator aborted the transaction, for example after missed
    /// heartbeats, or it lost a lock.
    ABORTED_BY_OTHER(SqlState.SERIALIZATION_FAILURE),
    /// Concurrent reads repeatedly pushed the transaction's commit timestamp.
    PUSHED(SqlState.SERIALIZATION_FAILURE),
    /// The transaction could not commit before its commit deadline.
    TOO_LATE(SqlState.SERIALIZATION_FAILURE);

    private final String sqlState;

    Cause(String sqlState) {
      this.sqlState = sqlState;
    }

    public String sqlState() {
      return sqlState;
    }
  }

  /// Returns a human-readable description of the conflict.
  public String explain() {
    return explain(key.length == 0 ? "" : "key " + keyText());
  }

  /// Like {@link #explain()}, but with a caller-supplied description of the key.
  ///
  /// @param place the description; empty to omit the key
  public String explain(String place) {
    String who = other.isEmpty() ? "another transaction" : "transaction " + other;
    String where = place.isEmpty() ? "" : " on " + place;
    String what =
        switch (cause) {
          case READ_CHANGED -> who + " changed what this one had read" + where;
          case WRITE_CHANGED -> who + " wrote" + where + " after this one's snapshot";
          case DEADLOCK -> "deadlock with " + who + where;
          case LOCK_NOT_AVAILABLE -> who + " holds the lock" + where;
          case LOCK_TIMEOUT -> who + " held the lock" + where + " for too long";
          case ABORTED_BY_OTHER ->
              "it was aborted by another transaction or an operator, or lost a lock";
          case PUSHED -> "concurrent reads repeatedly pushed its commit timestamp";
          case TOO_LATE -> "its commit deadline expired";
        };
    String waited = waitedMillis == 0 ? "" : ", after waiting " + waitedMillis + " ms";
    return what + waited + (hint.isEmpty() ? "" : "; " + hint);
  }

  private String keyText() {
    for (byte b : key) {
      if (b < ' ' || b > '~') {
        return "0x" + HexFormat.of().formatHex(key);
      }
    }
    return new String(key, StandardCharsets.US_ASCII);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof TxnConflict that
        && cause == that.cause
        && this.other.equals(that.other)
        && Arrays.equals(key, that.key)
        && waitedMillis == that.waitedMillis
        && hint.equals(that.hint);
  }

  @Override
  public int hashCode() {
    return 31 * (31 * cause.hashCode() + other.hashCode()) + Arrays.hashCode(key);
  }

  @Override
  public String toString() {
    return cause + ": " + explain();
  }
}
