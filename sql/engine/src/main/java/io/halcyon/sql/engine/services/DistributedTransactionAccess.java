package io.halcyon.sql.engine.services;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.context.TransactionAccess;
import io.halcyon.sql.context.TransactionId;
import io.halcyon.sql.encoding.RowVersions;
import io.halcyon.sql.engine.sequence.SessionSequences;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.table.write.ChangeRecords;
import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.Lsn;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Answers for the transaction of the attached statement.
record DistributedTransactionAccess(
    AttachedStatement statement, SessionSequences sequences, PhysicalClock clock)
    implements TransactionAccess {
  @Override
  public @Nullable Long id(boolean always) {
    TransactionId id = statement.session().resources().transactionIdHolder();
    if (!always && !id.isAssigned() && !hasWritten()) {
      return null;
    }
    return sequences.transactionId(id, Calendar.ofUnixMillis(clock.wallMillis()));
  }

  private boolean hasWritten() {
    EngineTransaction transaction = statement.transaction();
    return transaction != null
        && (transaction.storage().writeCount() > 0
            || transaction.edit().hasChanges()
            || !transaction.tableModifier().modifiedTables().isEmpty());
  }

  @Override
  public void flushInserts() {
    statement.flushInserts();
  }

  @Override
  public long pinSnapshot() {
    EngineTransaction transaction = statement.transaction();
    if (transaction == null) {
      return TransactionAccess.NONE.pinSnapshot();
    }
    statement.onSnapshot().run();
    return transaction.readTimestamp();
  }

  @Override
  public long rowVersion(long table, Bytes stored, boolean xmax) {
    if (xmax) {
      return RowVersions.xmax(stored);
    }
    return RowVersions.xmin(
        stored, Objects.requireNonNull(statement.transaction()).snapshot().table((int) table));
  }

  @Override
  public long catalogVersion() {
    EngineTransaction transaction = statement.transaction();
    int own = transaction != null && transaction.edit().hasChanges() ? 1 : 0;
    return FIRST_XID + (statement.view().snapshot().version() + own) % Integer.MAX_VALUE;
  }

  @Override
  public boolean isOwnRowVersion(long xmin) {
    return Objects.requireNonNull(statement.transaction()).rowVersion() == xmin;
  }

  @Override
  public long rowDigest(long table, Bytes stored) {
    return RowVersions.digest(
        stored, Objects.requireNonNull(statement.lastView()).snapshot().table((int) table));
  }

  @Override
  public Lsn emitMessage(boolean transactional, String prefix, Bytes content) {
    EngineTransaction transaction = statement.transaction();
    if (transaction == null) {
      return TransactionAccess.NONE.emitMessage(transactional, prefix, content);
    }
    flushInserts();
    var messages = new LogicalMessages(transaction, statement.inputs());
    var message = new ChangeRecords.Message(transactional, prefix, content);
    return transactional ? messages.emitInTransaction(message) : messages.emitNow(message);
  }
}
