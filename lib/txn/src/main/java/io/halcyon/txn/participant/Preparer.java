package io.halcyon.txn.participant;

import io.halcyon.core.runtime.Lists;
import io.halcyon.txn.record.BatchHeader;
import io.halcyon.txn.record.Change;
import io.halcyon.txn.record.Intent;
import io.halcyon.txn.record.IntentBatch;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Write;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Evaluates prepares. It stores the intents as separate records or as a batch, after the same
/// checks of each key and at the same timestamp.
final class Preparer {
  /// An unbatched prepare of this many keys drops their locks, which would take five times the heap
  /// of the intents.
  private static final int MANY_KEYS = 100;

  /// A prepare of up to this many tables gets a batch for each. One batch would span the tables in
  /// between, and hold back their watches.
  private static final int TABLES_MAX = 4;

  private final ParticipantContext context;
  private final TxnRecords txnRecords;
  private final Locker locker;
  private final Writer writer;
  private final BatchResolver batchResolver;
  private boolean avoidsBatches;

  Preparer(
      ParticipantContext context,
      TxnRecords txnRecords,
      Locker locker,
      Writer writer,
      BatchResolver batchResolver) {
    this.context = context;
    this.txnRecords = txnRecords;
    this.locker = locker;
    this.writer = writer;
    this.batchResolver = batchResolver;
  }

  void avoidBatches(boolean avoid) {
    avoidsBatches = avoid;
  }

  WaitReason prepare(ParticipantStep step, Call call, Request.Prepare prepare) {
    TxnRef txn = prepare.txn();
    if (context.isTooOld(txn)) {
      return step.reply(call, new Response.TooOld(), 0);
    }
    txnRecords.recordActivity(step, txn);
    Response ended = knownOutcome(prepare);
    if (ended != null) {
      return step.reply(call, ended, TxnRecords.exposedTimestamp(ended));
    }
    Response rejection = writer.earlyRejection(step, txn, prepare.writes());
    if (rejection != null) {
      return step.reply(call, rejection, 0);
    }
    boolean asBatch =
        prepare.batched() && (!avoidsBatches || context.intents().hasBatches(txn.id()));
    if (!asBatch || Lists.any(prepare.writes(), write -> isInUse(write.key()))) {
      WaitReason wait = locker.lockAll(step, call, txn, prepare.writes());
      if (!wait.isSettled()) {
        return wait;
      }
    }
    List<Write> missing = new ArrayList<>();
    long preparedAt = 0;
    for (Write write : prepare.writes()) {
      Intent own = context.state().intent(write.key());
      if (own == null) {
        missing.add(write);
      } else {
        preparedAt = Math.max(preparedAt, own.preparedAt());
        if (own.batch() != null) {
          context.locks().replaceWithIntent(txn.id().owner(), write.key());
        }
      }
    }
    if (missing.isEmpty()) {

      return step.reply(call, new Response.Prepared(preparedAt), 0);
    }
    Response conflict = writer.conflict(missing);
    if (conflict != null) {
      return step.reply(call, conflict, Reader.exposedTimestamp(conflict));
    }
    long at =
        writer.timestamp(step, txn.id().owner(), missing, Math.max(prepare.atLeast(), preparedAt));
    if (at == Long.MAX_VALUE) {
      return step.drop(call);
    }
    MaterializedWrites materialized = MaterializedWrites.of(context, missing, at);
    if (materialized.conflict() != null) {
      return step.reply(call, materialized.conflict(), materialized.conflict().at());
    }
    if (materialized.response() != null) {
      // Only the commit entry can store a response.
      return step.reply(
          call, new Response.WriteConflict(missing.getFirst().key(), 0, null, true), 0);
    }
    var answer =
        InFlightProposals.CompletionCallback.responding(call, new Response.Prepared(at), 0);
    if (asBatch) {
      proposeBatches(step, txn, materialized.writes(), at, answer);
    } else {
      proposeIntents(step, txn, materialized.writes(), at, answer);
    }
    return ParticipantStep.SETTLED;
  }

  /// Returns the attempt's outcome if it is known here. Such an attempt must write no intent.
  private @Nullable Response knownOutcome(Request.Prepare prepare) {
    TxnRef txn = prepare.txn();
    Response decided = txnRecords.decided(txn);
    if (decided != null) {
      return decided;
    }
    TxnOutcome outcome = prepare.batched() ? batchResolver.outcome(txn.id()) : null;
    for (int i = 0; outcome == null && i < prepare.writes().size(); i++) {
      outcome = context.state().resolved(txn.id(), prepare.writes().get(i).key());
    }
    return outcome == null ? null : new Response.Ended(txn, outcome, null);
  }

  /// Returns whether a key has a lock, a waiter, an intent or a change in flight. A batch of keys
  /// that have none needs no locks, because it is proposed in this step.
  private boolean isInUse(Key key) {
    return context.locks().isClaimed(key)
        || context.inFlight().isBusy(key)
        || context.state().intent(key) != null;
  }

  private void proposeIntents(
      ParticipantStep step,
      TxnRef txn,
      List<Write> writes,
      long at,
      InFlightProposals.CompletionCallback answer) {
    List<Key> keys = Lists.map(writes, Write::key);
    context.intents().preparing(txn, keys, at, step.millis());
    context
        .inFlight()
        .propose(
            step,
            Lists.map(
                writes,
                write -> new Change.PutIntent(new Intent(write.key(), txn, at, write.value()))),
            keys,
            at,
            null,
            (then, applied) -> {
              context.intents().prepared(txn.id(), keys, applied);
              if (applied && (keys.size() >= MANY_KEYS || context.intents().isLarge(txn.id()))) {
                dropLocks(txn, keys);
              }
              answer.onCompleted(then, applied);
            });
  }

  private void proposeBatches(
      ParticipantStep step,
      TxnRef txn,
      List<Write> writes,
      long at,
      InFlightProposals.CompletionCallback answer) {
    List<Key> keys = Lists.map(writes, Write::key);
    List<IntentBatch> batches = new ArrayList<>();
    int keysMax = context.state().limits().batchKeys();
    for (List<Write> ofTable : byTable(writes)) {
      int size = Math.ceilDiv(ofTable.size(), Math.ceilDiv(ofTable.size(), keysMax));
      for (int from = 0; from < ofTable.size(); from += size) {
        batches.add(
            new IntentBatch(txn, at, ofTable.subList(from, Math.min(from + size, ofTable.size()))));
      }
    }
    List<BatchHeader> headers = Lists.map(batches, IntentBatch::header);
    headers.forEach(header -> context.intents().preparingBatch(header, step.millis()));
    context
        .inFlight()
        .proposeBatches(
            step,
            batches,
            keys,
            (then, applied) -> {
              headers.forEach(header -> context.intents().preparedBatch(header, applied));
              if (applied) {
                dropLocks(txn, keys);
              }
              answer.onCompleted(then, applied);
            });
  }

  private void dropLocks(TxnRef txn, List<Key> keys) {
    keys.forEach(key -> context.locks().replaceWithIntent(txn.id().owner(), key));
  }

  private List<List<Write>> byTable(List<Write> writes) {
    List<List<Write>> tables = new ArrayList<>();
    int from = 0;
    for (int to = 1; to <= writes.size(); to++) {
      if (to == writes.size()
          || !context.state().stored().inOneTable(writes.get(from).key(), writes.get(to).key())) {
        if (tables.size() == TABLES_MAX) {
          return List.of(writes);
        }
        tables.add(writes.subList(from, to));
        from = to;
      }
    }
    return tables;
  }
}
