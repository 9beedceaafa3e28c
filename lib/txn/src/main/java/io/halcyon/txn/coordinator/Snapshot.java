package io.halcyon.txn.coordinator;

/// The timestamp at which an attempt reads, and the oldest one whose versions the transaction may
/// still need. A timestamp of 0 means none.
final class Snapshot {
  private final Isolation isolation;
  // The timestamp of a historical transaction, at which each of its snapshots begins.
  private final long givenReadAt;
  // The current snapshot; 0 until a leader has assigned one.
  private long readAt;
  // The transaction's first snapshot, once another has replaced it.
  private long firstReadAt;
  // The lowest timestamp at which a lock request of any attempt has read.
  private long firstLockAt;
  // Under `READ_COMMITTED`, whether the session says when a snapshot begins. Otherwise each read
  // has its own.
  private boolean isShared;
  // Under `SNAPSHOT`, the snapshot that the session has ended.
  private long endedAt;
  // Whether the session has seen something without a lock. Under `SNAPSHOT` that fixes `readAt`.
  private boolean hasRead;

  Snapshot(Isolation isolation, long givenReadAt) {
    this.isolation = isolation;
    this.givenReadAt = givenReadAt;
    this.readAt = givenReadAt;
  }

  long readAt() {
    return readAt;
  }

  void moveTo(long timestamp) {
    firstReadAt = firstReadAt();
    readAt = timestamp;
  }

  private long firstReadAt() {
    return firstReadAt == 0 ? readAt : firstReadAt;
  }

  /// Records the timestamp at which a lock request read its key.
  void recordLockTimestamp(long timestamp) {
    firstLockAt = firstLockAt == 0 ? timestamp : Math.min(firstLockAt, timestamp);
  }

  /// Returns the oldest timestamp of a snapshot or a lock, from which the commit may have to
  /// validate.
  long oldestReadAt() {
    long first = firstReadAt();
    return first == 0 || firstLockAt == 0
        ? Math.max(first, firstLockAt)
        : Math.min(first, firstLockAt);
  }

  /// Under `READ_COMMITTED`, starts a new snapshot that all reads share until the next call.
  void begin() {
    if (isolation == Isolation.READ_COMMITTED) {
      isShared = true;
      moveTo(givenReadAt);
    }
  }

  /// See {@link TxnCommand.SwapSnapshot}.
  long swap(long to) {
    long left = readAt;
    begin();
    // A fixed snapshot can be chosen only as long as none has been taken.
    if ((isShared || readAt == 0) && to != 0) {
      moveTo(to);
    }
    return left;
  }

  /// See {@link TxnCommand.EndSnapshot}.
  void end() {
    if (isolation == Isolation.SNAPSHOT && endedAt == 0) {
      endedAt = readAt;
      hasRead = false;
    }
  }

  long endedAt() {
    return endedAt;
  }

  boolean isShared() {
    return isShared;
  }

  boolean hasRead() {
    return hasRead;
  }

  /// Records that keys were read without a lock.
  void markRead() {
    hasRead = true;
  }

  /// Discards the snapshot for a new attempt.
  void restart() {
    readAt = givenReadAt;
    endedAt = 0;
    hasRead = false;
  }
}
