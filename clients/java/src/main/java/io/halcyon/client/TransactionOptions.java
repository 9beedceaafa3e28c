package io.halcyon.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The options of a key-value transaction. Immutable: the methods that change an option return a
/// copy.
///
/// @param readOnly null for a read-write transaction. Otherwise the snapshot of a read-only
///   transaction: {@link ReadOptions#LINEARIZABLE} for the current one, or other options for a past
///   one
/// @param anchor the key whose shard holds the transaction record. If null, the anchor is the first
///   key locked, or the first key written if none is locked
/// @param lockTimeout the maximum wait for a lock; zero waits until the transaction's lifetime ends
/// @param idleTimeout the maximum idle time while the transaction holds locks; zero selects the
///   server's limit
/// @param lifetime the maximum duration of the transaction; zero selects the server's limit
/// @param label shown to operators; at most 128 characters
/// @param attemptsMax the maximum number of attempts of {@link HalcyonClient#transact}, which also
///   stops at the client's timeout
public record TransactionOptions(
    Isolation isolation,
    @Nullable ReadOptions readOnly,
    byte @Nullable [] anchor,
    Duration lockTimeout,
    Duration idleTimeout,
    Duration lifetime,
    String label,
    int attemptsMax) {
  private static final int LABEL_MAX = 128;

  /// A serializable read-write transaction with up to 100 attempts.
  public static final TransactionOptions DEFAULT =
      new TransactionOptions(
          Isolation.SERIALIZABLE, null, null, Duration.ZERO, Duration.ZERO, Duration.ZERO, "", 100);

  /// The isolation level of a transaction.
  public enum Isolation {
    /// The transaction appears to run alone, at one instant between its begin and its commit.
    SERIALIZABLE,
    /// All reads use one snapshot. If two concurrent transactions write the same key, the first to
    /// commit wins.
    SNAPSHOT,
    /// Each statement reads a new snapshot.
    READ_COMMITTED
  }

  public TransactionOptions {
    if (lockTimeout.isNegative() || idleTimeout.isNegative() || lifetime.isNegative()) {
      throw new IllegalArgumentException("timeouts must not be negative");
    }
    requireLabel(label);
    if (attemptsMax < 1) {
      throw new IllegalArgumentException("attemptsMax must be at least 1: " + attemptsMax);
    }
    if (anchor != null) {
      Limits.key(anchor);
    }
  }

  static void requireLabel(String label) {
    if (Text.wellFormed(label).length() > LABEL_MAX) {
      throw new IllegalArgumentException(
          "label must have at most " + LABEL_MAX + " characters: " + label.length());
    }
  }

  public TransactionOptions isolation(Isolation isolation) {
    return new TransactionOptions(
        isolation, readOnly, anchor, lockTimeout, idleTimeout, lifetime, label, attemptsMax);
  }

  public TransactionOptions readOnly(ReadOptions snapshot) {
    return new TransactionOptions(
        isolation, snapshot, anchor, lockTimeout, idleTimeout, lifetime, label, attemptsMax);
  }

  public TransactionOptions anchor(byte @Nullable [] key) {
    return new TransactionOptions(
        isolation, readOnly, key, lockTimeout, idleTimeout, lifetime, label, attemptsMax);
  }

  public TransactionOptions lockTimeout(Duration longestWait) {
    return new TransactionOptions(
        isolation, readOnly, anchor, longestWait, idleTimeout, lifetime, label, attemptsMax);
  }

  public TransactionOptions idleTimeout(Duration longestSilence) {
    return new TransactionOptions(
        isolation, readOnly, anchor, lockTimeout, longestSilence, lifetime, label, attemptsMax);
  }

  public TransactionOptions lifetime(Duration longestLife) {
    return new TransactionOptions(
        isolation, readOnly, anchor, lockTimeout, idleTimeout, longestLife, label, attemptsMax);
  }

  public TransactionOptions label(String shown) {
    return new TransactionOptions(
        isolation, readOnly, anchor, lockTimeout, idleTimeout, lifetime, shown, attemptsMax);
  }

  public TransactionOptions attemptsMax(int attempts) {
    return new TransactionOptions(
        isolation, readOnly, anchor, lockTimeout, idleTimeout, lifetime, label, attempts);
  }
}
