package io.halcyon.txn.coordinator;

import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnRef;
import org.jspecify.annotations.Nullable;

/// Describes the conflict that made a transaction or a command fail.
///
/// @param other the other transaction, if known
/// @param at the timestamp of the other transaction's version; 0 if there is none or it is unknown
/// @param waitedMillis how long the failed transaction had waited for a lock
public record Conflict(
    Kind kind, @Nullable TxnRef other, @Nullable Key key, long at, long waitedMillis) {
  /// The cause of a conflict. Restarts are counted by this kind.
  public enum Kind {
    /// A key or range that was read has changed (40001).
    READ_CHANGED,
    /// A key that is written has a version after the transaction's snapshot (40001).
    WRITE_CHANGED,
    /// The transaction is the youngest in a cycle of waiting transactions (40P01).
    DEADLOCK,
    /// NOWAIT found the lock held (55P03).
    LOCK_NOT_AVAILABLE,
    /// The lock was not acquired within the lock timeout (55P03).
    LOCK_TIMEOUT,
    /// The coordinator's heartbeats timed out, an operator aborted the transaction, or written keys
    /// moved to another shard during the commit (40001, 57P01).
    ABORTED_BY_OTHER,
    /// Readers pushed the commit timestamp too often (40001).
    PUSHED,
    /// The transaction could not commit before its deadline timestamp (40001).
    TOO_LATE,
    /// A lock expired, or was lost to a change of leader or a move of its key (40001).
    LOCK_LOST;

    boolean losesLocks() {
      return this == DEADLOCK || this == ABORTED_BY_OTHER || this == LOCK_LOST;
    }
  }

  static Conflict of(Kind kind, @Nullable TxnRef other, @Nullable Key key, long at) {
    return new Conflict(kind, other, key, at, 0);
  }

  /// Returns a message for users that names the conflict, the other transaction and a remedy.
  public String explain() {
    String where = key == null ? "" : " on key " + key;
    String who = other == null ? "another transaction" : "transaction " + other;
    return switch (kind) {
      case READ_CHANGED ->
          who + " changed what this one had read" + where + "; retry, or lock what you read";
      case WRITE_CHANGED ->
          who + " wrote" + where + " after this one's snapshot; retry, or lock before reading";
      case DEADLOCK ->
          "deadlock: this transaction waited "
              + waitedMillis
              + " ms for "
              + who
              + where
              + ", which waited for it; retry, and lock keys in one order";
      case LOCK_NOT_AVAILABLE -> who + " holds the lock" + where + "; retry, or wait";
      case LOCK_TIMEOUT ->
          who
              + " held the lock"
              + where
              + " for all of "
              + waitedMillis
              + " ms; retry, or end it with `txn abort`";
      case ABORTED_BY_OTHER ->
          "aborted by an operator, after missed heartbeats, or by a rebalancing of its "
              + "keys; retry";
      case LOCK_LOST ->
          "the lock"
              + where
              + " expired, or was lost to a change of leader or a rebalancing; retry";
      case PUSHED -> "concurrent reads repeatedly pushed its commit timestamp; retry";
      case TOO_LATE -> "its commit deadline expired; retry";
    };
  }
}
