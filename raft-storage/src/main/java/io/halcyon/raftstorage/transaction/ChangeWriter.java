package io.halcyon.raftstorage.transaction;

import io.halcyon.core.id.RequestId;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.raftstorage.engine.batch.BatchWrites;
import io.halcyon.raftstorage.engine.batch.StoredBatch;
import io.halcyon.raftstorage.entry.EntryWriter;
import io.halcyon.txn.record.BatchHeader;
import io.halcyon.txn.record.Change;
import io.halcyon.txn.record.Intent;
import io.halcyon.txn.record.IntentBatch;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.Value;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/// Encodes the changes that the participant proposes as effects of a log entry. This runs on the
/// leader; replicas apply the effects without evaluating anything (S2).
///
/// One entry may hold any number of proposals, as long as no two write the same key. The
/// participant ensures this by reserving a key while a change to it is in flight.
///
/// Immutable. Thread-safe as long as the entry is not shared.
public final class ChangeWriter {
  private final RecordKeys keys;
  private final Supplier<TokenSet> owned;

  /// @param tokens maps a stored key to its token; must be the same function as that of {@link
  ///   StoredShardState}
  /// @param owned returns the tokens that the shard owns
  public ChangeWriter(ToLongFunction<byte[]> tokens, Supplier<TokenSet> owned) {
    this.owned = owned;
    this.keys = new RecordKeys(tokens);
  }

  /// Adds the effects of `changes` to `entry`, in order.
  ///
  /// @throws IllegalArgumentException if a change cannot be stored: its key is empty or too long
  ///   for an effect, its timestamp is negative, or its winning attempt belongs to another request
  public void write(List<Change> changes, EntryWriter entry) {
    for (Change change : changes) {
      write(change, entry);
    }
  }

  private void write(Change change, EntryWriter entry) {
    switch (change) {
      case Change.PutVersion put -> version(put, entry);
      case Change.PutIntent put -> {
        Intent intent = put.intent();
        entry.putIntent(intent.key().bytes(), RecordBytes.intent(intent));
      }
      case Change.RemoveIntent remove -> entry.removeIntent(remove.key().bytes());
      case Change.PutBatch put -> batch(put.batch(), entry);
      case Change.ResolveBatch resolve -> {
        long at = resolve.outcome() instanceof TxnOutcome.Committed committed ? committed.at() : 0;
        entry.resolveBatch(
            RecordKeys.batch(resolve.batch()),
            at,
            resolve.inherited() && at > 0 ? owned.get() : null);
      }
      case Change.RememberEnded(TxnId txn, TxnOutcome outcome) ->
          entry.remember(
              RecordKeys.ended(txn), txn.request().createdMillis(), RecordBytes.outcome(outcome));
      case Change.PutRecord put -> record(put, entry);
      case Change.RemoveRecord remove -> entry.removeTxn(keys.committed(remove.txn()));
      case Change.RememberRequest remember -> request(remember, entry);
      case Change.RememberResolved remember -> {
        TxnId txn = remember.txn();
        entry.remember(
            keys.resolved(txn, remember.key()),
            txn.request().createdMillis(),
            RecordBytes.outcome(remember.outcome()));
      }
      case Change.ForgetBefore forget -> entry.forgetBefore(forget.millis());
      case Change.Load load -> entry.load(load.pairs().bytes(), load.at());
    }
  }

  private static void batch(IntentBatch batch, EntryWriter entry) {
    BatchHeader header = batch.header();
    byte[] name = RecordKeys.batch(header);
    byte[] common =
        RecordBytes.intent(new Intent(header.first(), batch.txn(), batch.preparedAt(), null));
    var stored =
        new StoredBatch(
            new Key(name), header.first(), header.last(), header.count(), header.bytes(), common);
    entry.putBatch(name, stored.encode(), BatchWrites.encode(batch.writes(), header.bytes()));
  }

  private static void version(Change.PutVersion put, EntryWriter entry) {
    Value value = put.value();
    byte[] key = put.key().bytes();
    if (value == null) {
      entry.delete(key, put.at());
    } else {
      byte[] bytes = value.bytes();
      entry.put(key, put.at(), value.expiresAtMillis(), bytes, 0, bytes.length);
    }
  }

  /// A commit record stays until it is removed, whereas an abort record expires with the retry
  /// window. They are therefore stored in different column families.
  private void record(Change.PutRecord put, EntryWriter entry) {
    byte[] record = RecordBytes.outcome(put.outcome());
    switch (put.outcome()) {
      case TxnOutcome.Committed _ -> entry.putTxn(keys.committed(put.txn()), record);
      case TxnOutcome.Aborted _ ->
          entry.remember(keys.aborted(put.txn()), put.txn().id().request().createdMillis(), record);
    }
  }

  private void request(Change.RememberRequest remember, EntryWriter entry) {
    RequestId request = remember.request();
    if (!remember.outcome().winner().request().equals(request)) {
      throw new IllegalArgumentException(
          "the winner of " + request + " is of " + remember.outcome().winner().request());
    }
    entry.outcome(
        request, keys.token(remember.anchor()), RecordBytes.requestOutcome(remember.outcome()));
  }
}
