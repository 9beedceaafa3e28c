package io.halcyon.txn.coordinator;

/// Settings of a transaction. Milliseconds of the router's monotonic clock.
///
/// @param writesMax most buffered writes
/// @param writeBytesMax most bytes of buffered keys and values
/// @param readSpansMax reads remembered one by one; more are merged into a few spans
/// @param restartsMax attempts after the first
/// @param heartbeatMillis how often the anchor is told that the coordinator lives; well below the
///   participants' timeout
/// @param patienceMillis how long a reader waits at the anchor for a decision before it pushes
/// @param lockTimeoutMillis longest wait for a lock; 0 for no limit but the transaction's
/// @param idleTimeoutMillis longest silence of the session while locks are held
/// @param lifetimeMillis longest life of one that is [engaged][Coordinator#becomesWriterWith]
/// @param readLifetimeMillis longest life of one that is not; each of its statements has a lifetime
/// @param restMillis rest before something undelivered is sent again
/// @param pieceKeysMax keys of one prepare or resolve message
/// @param batchedKeysMax keys of one prepare message that is stored as intent batches
/// @param batchKeysMin keys for one shard from which a commit prepares intent batches
/// @param pieceBytesMax bytes of the keys and values of one message, unless one write is larger
/// @param movesMax how often a commit timestamp that readers pushed is moved before the transaction
///   restarts
/// @param locksInOrderMax a statement that locks by at most so many messages sends one after the
///   other, a round trip each, and cannot deadlock with its like; more are sent at once
/// @param piecesAheadMax prepares, locks, refreshes or resolves that are in flight to one shard, of
///   each kind
public record CoordinatorConfig(
    int writesMax,
    long writeBytesMax,
    int readSpansMax,
    int restartsMax,
    long heartbeatMillis,
    long patienceMillis,
    long lockTimeoutMillis,
    long idleTimeoutMillis,
    long lifetimeMillis,
    long readLifetimeMillis,
    long restMillis,
    int pieceKeysMax,
    int batchedKeysMax,
    int batchKeysMin,
    long pieceBytesMax,
    int movesMax,
    int locksInOrderMax,
    int piecesAheadMax) {
  public static final CoordinatorConfig DEFAULT =
      new CoordinatorConfig(
          100_000,
          256L << 20,
          10_000,
          10,
          1_000,
          10,
          0,
          60_000,
          3_600_000,
          86_400_000,
          10,
          1_000,
          6_000,
          100,
          1 << 20,
          16,
          4,
          2);

  public CoordinatorConfig {
    if (writesMax <= 0 || writeBytesMax <= 0 || readSpansMax <= 0 || pieceKeysMax <= 0) {
      throw new IllegalArgumentException("bounds must be positive");
    }
    if (pieceBytesMax <= 0 || piecesAheadMax <= 0 || movesMax < 0) {
      throw new IllegalArgumentException("piece and moves must be positive");
    }
    if (batchedKeysMax < pieceKeysMax) {
      throw new IllegalArgumentException("batchedKeysMax must be at least pieceKeysMax");
    }
    if (heartbeatMillis <= 0 || restMillis <= 0 || lifetimeMillis <= 0) {
      throw new IllegalArgumentException("heartbeat, rest and lifetime must be positive");
    }
    if (readLifetimeMillis < lifetimeMillis) {
      throw new IllegalArgumentException("readers must live as long as writers");
    }
  }

  /// Returns the error message for a transaction that has exceeded its lifetime.
  String describeLifetime(boolean ofReader) {
    return "the transaction exceeded its maximum lifetime of %d ms (at most router.transactions.%s) and was rolled back"
        .formatted(
            ofReader ? readLifetimeMillis : lifetimeMillis,
            ofReader ? "read-lifetime" : "lifetime");
  }

  /// Returns the error message for a transaction that has exceeded the write limits.
  public String describeWriteLimits() {
    return "a transaction may write "
        + writesMax
        + " keys and "
        + writeBytesMax
        + " bytes; split it, or raise router.transactions.writes-max and write-bytes-max";
  }
}
