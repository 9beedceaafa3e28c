package io.halcyon.txn.participant;

import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.record.Key;
import org.jspecify.annotations.Nullable;

/// A request from its arrival until it is answered; evaluated anew each time that what it waited
/// for has happened. Keeps what must not change between evaluations.
final class Call {
  /// The id of the calls that the participant makes itself, which are not answered.
  static final long INTERNAL = -1;

  final long id;
  final Request request;
  final long sinceMillis;

  /// When nobody waits for the answer any more.
  final long untilMillis;

  /// The timestamp it reads at, once assigned; 0 before.
  long readAt;

  /// Whether the read has been noted in the cache at `readAt`.
  boolean noted;

  /// The lock it waits for.
  @Nullable Key lock;

  /// The mode in which it has last asked for a lock.
  LockMode mode = LockMode.EXCLUSIVE;

  /// When it was evaluated last: so its lock has changed hands, if it waits for one.
  long triedMillis;

  /// Whether it has waited for another transaction's lock or write since `triedMillis`.
  boolean blocked;

  private long blockedMillis;

  /// What was prefetched for it; null if nothing was.
  @Nullable Prefetched prefetched;

  Call(Input.Asked asked, long sinceMillis) {
    this.id = asked.call();
    this.request = asked.request();
    this.sinceMillis = sinceMillis;
    this.untilMillis = asked.untilMillis();
  }

  /// Begins an evaluation, which ends any wait.
  void evaluating(long nowMillis) {
    blockedMillis = lockWaitMillis(nowMillis);
    blocked = false;
    lock = null;
    triedMillis = nowMillis;
  }

  /// Returns how long it has waited for other transactions in all.
  long lockWaitMillis(long nowMillis) {
    return blockedMillis + (blocked ? nowMillis - triedMillis : 0);
  }

  void dropPrefetched() {
    if (prefetched != null) {
      prefetched.close();
      prefetched = null;
    }
  }
}
