package io.halcyon.node.replica;

import io.halcyon.txn.record.TxnRef;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/// A transaction that has intents at a shard's leader. Written by the proposer's turn, read by any
/// thread.
final class IntentHolder {
  private final TxnRef txn;
  private final long preparedAt;
  private final AtomicInteger intents = new AtomicInteger();
  private volatile long heardNanos;

  /// @param preparedAt the timestamp of the first intent that was seen
  IntentHolder(TxnRef txn, long preparedAt, long nowNanos) {
    this.txn = txn;
    this.preparedAt = preparedAt;
    this.heardNanos = nowNanos;
  }

  TxnRef txn() {
    return txn;
  }

  long preparedAt() {
    return preparedAt;
  }

  int intents() {
    return intents.get();
  }

  /// Returns the number of its intents after the change.
  int count(int change) {
    return intents.addAndGet(change);
  }

  void heard(long nowNanos) {
    heardNanos = nowNanos;
  }

  /// Returns for how long this leader has not heard of its coordinator.
  Duration silence(long nowNanos) {
    return Duration.ofNanos(nowNanos - heardNanos);
  }
}
