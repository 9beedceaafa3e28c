package io.halcyon.sql.engine.services;

import io.halcyon.sql.catalog.store.CatalogEdit;
import io.halcyon.sql.context.RecordedInputs;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.engine.transaction.WriteAccess;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.table.write.ChangeRecorder;
import io.halcyon.sql.table.write.ChangeRecords;
import io.halcyon.sql.value.Lsn;

/// Writes the messages of `pg_logical_emit_message` as change records. Owned by the session's
/// thread.
///
/// @param transaction that of the calling statement
record LogicalMessages(EngineTransaction transaction, RecordedInputs inputs) {
  /// Returns a position below the message's commit, which is not known yet.
  Lsn emitInTransaction(ChangeRecords.Message message) {
    WriteAccess.require(transaction.mode(), "a transactional pg_logical_emit_message()");
    inputs.onWrite();
    transaction.markUsed();
    long snapshot = inputs.next(LogicalMessages.class, transaction::readTimestamp);
    transaction.tableModifier().changes().onMessage(message);
    return Lsn.after(snapshot);
  }

  /// Commits a message at once, and returns a position that is not below it.
  Lsn emitNow(ChangeRecords.Message message) {
    inputs.preventRetry("it has emitted a non-transactional message");
    Storage storage = transaction.engineStorage();
    StorageTransaction own = storage.begin(TransactionMode.DEFAULT);
    try {
      var recorder = new ChangeRecorder(own, new CatalogEdit(transaction.snapshot()));
      recorder.onMessage(message);
      recorder.finish();
      return Lsn.after(own.commit(Long.MAX_VALUE));
    } finally {
      own.rollback();
    }
  }
}
