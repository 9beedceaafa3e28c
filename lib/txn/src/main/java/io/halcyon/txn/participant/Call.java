package io.halcyon.txn.participant;

import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.record.Key;
import org.jspecify.annotations.Nullable;

/// A request from its arrival until its response. It is re-evaluated after each wait, and holds the
/// state that must stay the same between evaluations.
final class Call {
  /// The id of the participant's own internal calls, which get no response.
  static final long INTERNAL = -1;

  final long id;
  final Request request;
  final long sinceMillis;

  /// The deadline after which the sender no longer waits for the response.
  final long deadlineMillis;

  /// The read timestamp; 0 until it is assigned.
  long readAt;

  /// Whether the read has been recorded in the timestamp cache at `readAt`.
  boolean readRecorded;

  /// The key whose lock the call waits for.
  @Nullable Key lock;

  /// The mode of the call's last lock request.
  LockMode mode = LockMode.EXCLUSIVE;

  /// The time of the last evaluation. For a call that waits for a lock, this is when the lock last
  /// changed hands.
  long evaluatedMillis;

  /// Whether the call has waited for another transaction's lock or write since `evaluatedMillis`.
  boolean blocked;

  private long blockedMillis;

  /// The records prefetched for the call; null if there are none.
  @Nullable Prefetched prefetched;

  Call(Input.RequestReceived received, long sinceMillis) {
    this.id = received.call();
    this.request = received.request();
    this.sinceMillis = sinceMillis;
    this.deadlineMillis = received.deadlineMillis();
  }

  /// Begins an evaluation, which ends any wait.
  void beginEvaluation(long nowMillis) {
    blockedMillis = lockWaitMillis(nowMillis);
    blocked = false;
    lock = null;
    evaluatedMillis = nowMillis;
  }

  /// Returns the total time that the call has waited for other transactions.
  long lockWaitMillis(long nowMillis) {
    return blockedMillis + (blocked ? nowMillis - evaluatedMillis : 0);
  }

  void dropPrefetched() {
    if (prefetched != null) {
      prefetched.close();
      prefetched = null;
    }
  }
}
