package io.halcyon.txn.participant;

import io.halcyon.core.id.RequestId;
import io.halcyon.txn.record.BatchHeader;
import io.halcyon.txn.record.Intent;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.RequestOutcome;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Version;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The shard's state as the evaluation of a call sees it. It uses the call's prefetched records
/// first and the store otherwise, and skips intent lookups where the intent index has none.
final class EvaluationState implements ShardState {
  private final ShardState stored;
  private final IntentIndex index;
  private @Nullable Prefetched prefetched;

  EvaluationState(ShardState stored, IntentIndex index) {
    this.stored = stored;
    this.index = index;
  }

  ShardState stored() {
    return stored;
  }

  /// Runs an evaluation of `call`; evaluations nest.
  <T> T evaluating(Call call, Supplier<T> evaluation) {
    Prefetched outer = prefetched;
    prefetched = call.prefetched;
    try {
      return evaluation.get();
    } finally {
      prefetched = outer;
    }
  }

  private @Nullable KeyRecords records(Key key) {
    return prefetched == null ? null : prefetched.of(key);
  }

  @Override
  public Version at(Key key, long readAt) {
    KeyRecords records = records(key);
    Version version = records == null ? null : records.at(readAt);
    return version == null ? stored.at(key, readAt, index.mayHold(key)) : version;
  }

  @Override
  public Version newest(Key key) {
    KeyRecords records = records(key);
    Version version = records == null ? null : records.newest();
    return version == null ? stored.newest(key) : version;
  }

  @Override
  public long lastWriteAfter(Key key, long after) {
    KeyRecords records = records(key);
    if (records == null || after < records.after()) {
      return stored.lastWriteAfter(key, after);
    }
    return records.lastWrite() > after ? records.lastWrite() : 0;
  }

  /// A call looks this up only for the timestamp in its own request.
  @Override
  public long firstDeletionAfter(Key key, long after) {
    KeyRecords records = records(key);
    return records == null || after < records.after()
        ? stored.firstDeletionAfter(key, after)
        : records.firstDeletion();
  }

  @Override
  public @Nullable Intent intent(Key key) {
    KeyRecords records = records(key);
    if (records != null) {
      return records.intent();
    }
    return index.mayHold(key) ? stored.intent(key) : null;
  }

  /// A call looks this up only for its own attempt.
  @Override
  public @Nullable TxnOutcome resolved(TxnId txn, Key key) {
    KeyRecords records = records(key);
    return records == null ? stored.resolved(txn, key) : records.resolved();
  }

  @Override
  public @Nullable TxnOutcome record(TxnRef txn) {
    Prefetched.Decision known = prefetched == null ? null : prefetched.decision();
    return known != null && known.txn().equals(txn) ? known.record() : stored.record(txn);
  }

  @Override
  public @Nullable RequestOutcome outcome(RequestId request) {
    Prefetched.Decision known = prefetched == null ? null : prefetched.decision();
    return known != null && known.txn().id().request().equals(request)
        ? known.outcome()
        : stored.outcome(request);
  }

  @Override
  public Stream<Intent> intents(Span span, boolean reverse) {
    return stored.intents(span, reverse);
  }

  @Override
  public List<BatchHeader> batches() {
    return stored.batches();
  }

  /// Of the calls that prefetch their decision, only a batched prepare looks this up.
  @Override
  public @Nullable TxnOutcome ended(TxnId txn) {
    Prefetched.Decision known = prefetched == null ? null : prefetched.decision();
    return known != null && known.txn().id().equals(txn) ? known.ended() : stored.ended(txn);
  }

  @Override
  public Changes changed(Span span, long after, long upTo, int keysMax) {
    return stored.changed(span, after, upTo, keysMax);
  }

  @Override
  public Page scan(Span span, long readAt, int limit, boolean reverse) {
    return stored.scan(span, readAt, limit, reverse);
  }

  @Override
  public long deduplicationHorizonMillis() {
    return stored.deduplicationHorizonMillis();
  }

  @Override
  public PageLimits limits() {
    return stored.limits();
  }
}
