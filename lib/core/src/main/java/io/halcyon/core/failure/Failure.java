package io.halcyon.core.failure;

import io.halcyon.core.id.Epoch;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import java.time.Duration;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The reason why a request failed. Each kind documents what the caller should do next.
public sealed interface Failure {
  /// The replica is not the shard's leader, and nothing was applied. Retry at `leaderHint`, or
  /// refresh the shard map if it is null.
  record NotLeader(ShardId shard, @Nullable NodeId leaderHint) implements Failure {}

  /// The shard does not own the key, and nothing was applied. The ring's epoch is at least `known`.
  record NotOwner(ShardId shard, Epoch known) implements Failure {}

  /// The shard or server is temporarily unavailable (no leader, no lease, starting or draining),
  /// and nothing was applied. Retry.
  record Unavailable(String detail) implements Failure {}

  /// Transactions block a single operation, and nothing was applied. The router checks whether they
  /// are alive and retries, so clients never see this failure.
  ///
  /// @param by the shard leader's response, which identifies the transactions, in the `txn-wire`
  ///   encoding
  record Blocked(String detail, byte[] by) implements Failure {
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Blocked blocked
          && detail.equals(blocked.detail)
          && Arrays.equals(by, blocked.by);
    }

    @Override
    public int hashCode() {
      return 31 * detail.hashCode() + Arrays.hashCode(by);
    }
  }

  /// The request was rejected because of load, and nothing was applied. Retry after `retryAfter`.
  ///
  /// @param answerBytes the size of the response that did not fit in memory; 0 if memory was not
  ///   the cause
  record Overloaded(String detail, Duration retryAfter, int answerBytes) implements Failure {
    public Overloaded(String detail, Duration retryAfter) {
      this(detail, retryAfter, 0);
    }

    /// Returns the failure of a read whose response was built but dropped for lack of memory.
    public static Overloaded noRoom(long answerBytes) {
      return new Overloaded(
          ("no memory for an answer of %d bytes while other large responses are in flight: "
                  + "read less at a time, or give the servers more heap")
              .formatted(answerBytes),
          Duration.ofMillis(20),
          Math.toIntExact(answerBytes));
    }
  }

  /// The deadline expired, and nothing was applied.
  record DeadlineExceeded(String detail) implements Failure {}

  /// The write may or may not have committed. Retry it only with the same request ID.
  record Ambiguous(String detail) implements Failure {}

  /// The request ID is older than the retry window. This attempt was not applied, and the outcome
  /// of earlier attempts is no longer known.
  record RetryWindowPassed(String detail) implements Failure {}

  /// The request is invalid. Do not retry it.
  record Invalid(String detail) implements Failure {}

  /// The caller lacks a required privilege, and nothing was applied.
  record Denied(String detail) implements Failure {}

  /// The request is valid, but this version of Halcyon does not support it.
  record Unsupported(String detail) implements Failure {}

  /// The stored state does not allow the operation: for example an increment of a non-numeric
  /// value, an ended lease or a stale fencing token.
  record WrongValue(String detail) implements Failure {}

  /// The requested snapshot has been garbage collected, or the position is otherwise out of range.
  record OutOfRange(String detail) implements Failure {}

  /// A clock is off by more than the configured offset; nothing was applied.
  record ClockSkew(String detail) implements Failure {}

  /// Stored data is corrupt and was not returned. Other replicas may have an intact copy.
  record Corrupted(ShardId shard, String detail, Origin origin) implements Failure {
    public Corrupted(ShardId shard, String detail) {
      this(shard, detail, Origin.OTHER);
    }
  }

  /// A bug or an unexpected condition occurred. A write may or may not have been applied.
  record Internal(String detail, Origin origin) implements Failure {
    public Internal(String detail) {
      this(detail, Origin.OTHER);
    }
  }

  /// What a replica was doing when it failed, which decides how its node repairs it. It is not sent
  /// to other processes, which see `OTHER`.
  enum Origin {
    /// Reading a file, which the disk did not return.
    READ,
    /// Applying a committed log entry.
    APPLY,
    OTHER
  }

  /// A failure that occurs only in transactions. The request was not applied. Earlier statements
  /// may need to run again, so it is never safe to retry only the failed request.
  sealed interface OfTransaction extends Failure {}

  /// The transaction was aborted by a conflict. Retry it from the beginning after a backoff.
  record Conflicted(TxnConflict conflict) implements OfTransaction {}

  /// This attempt had a conflict with another transaction. Restart it on the same session and
  /// execute the statements again, or roll back. A restart keeps the transaction's locks and its
  /// age-based priority.
  record MustRestart(TxnConflict conflict) implements OfTransaction {}

  /// The lock could not be acquired. The statement had no effect, and the transaction stays open.
  record LockNotAvailable(TxnConflict conflict) implements OfTransaction {}

  /// The transaction was aborted for a reason other than a conflict. Retry it from the beginning.
  record TxnEnded(EndCause cause, String detail) implements OfTransaction {}

  /// The transaction was aborted because it exceeded the write limit. Split it into smaller ones.
  record TxnTooLarge(String detail) implements OfTransaction {}

  /// Why a transaction was aborted, other than by a conflict.
  enum EndCause {
    /// The transaction exceeded its idle timeout.
    IDLE,
    /// The transaction exceeded its maximum lifetime.
    TIMEOUT,
    /// An operator aborted the transaction.
    OPERATOR,
    /// The router does not know the transaction: it was lost in a router failure, or had already
    /// ended.
    UNKNOWN
  }

  /// Returns whether nothing was applied and the same request may succeed later.
  default boolean safeToRetry() {
    return this instanceof NotLeader
        || this instanceof NotOwner
        || this instanceof Unavailable
        || this instanceof Blocked
        || this instanceof Overloaded;
  }

  /// Returns whether a transaction has lost to another one, and may succeed if it runs again.
  default boolean isConflict() {
    return this instanceof Conflicted || this instanceof MustRestart;
  }

  /// Returns a human-readable description of the failure and, where possible, the remedy.
  default String message() {
    if (this instanceof NotLeader f) {
      return "shard "
          + f.shard()
          + " is led "
          + (f.leaderHint() == null ? "elsewhere" : "by node " + f.leaderHint());
    }
    if (this instanceof NotOwner f) {
      return "shard " + f.shard() + " does not own the key at ring epoch " + f.known();
    }
    if (this instanceof Unavailable f) {
      return f.detail();
    }
    if (this instanceof Blocked f) {
      return f.detail();
    }
    if (this instanceof Overloaded f) {
      return f.detail() + "; retry after " + f.retryAfter().toMillis() + " ms";
    }
    if (this instanceof DeadlineExceeded f) {
      return f.detail();
    }
    if (this instanceof Ambiguous f) {
      return f.detail() + "; the write may have been applied";
    }
    if (this instanceof RetryWindowPassed f) {
      return f.detail();
    }
    if (this instanceof Invalid f) {
      return f.detail();
    }
    if (this instanceof Denied f) {
      return f.detail();
    }
    if (this instanceof Unsupported f) {
      return f.detail();
    }
    if (this instanceof WrongValue f) {
      return f.detail();
    }
    if (this instanceof OutOfRange f) {
      return f.detail();
    }
    if (this instanceof ClockSkew f) {
      return f.detail();
    }
    if (this instanceof Corrupted f) {
      return "shard " + f.shard() + ": " + f.detail();
    }
    if (this instanceof Internal f) {
      return f.detail();
    }
    if (this instanceof Conflicted f) {
      return f.conflict().explain();
    }
    if (this instanceof MustRestart f) {
      return f.conflict().explain();
    }
    if (this instanceof LockNotAvailable f) {
      return f.conflict().explain();
    }
    if (this instanceof TxnEnded f) {
      return f.detail();
    }
    return ((TxnTooLarge) this).detail();
  }
}
