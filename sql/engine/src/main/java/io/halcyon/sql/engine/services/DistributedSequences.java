package io.halcyon.sql.engine.services;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.context.SequenceAccess;
import io.halcyon.sql.engine.sequence.SequenceCaller;
import io.halcyon.sql.engine.sequence.Sequences;
import io.halcyon.sql.engine.sequence.SessionSequences;
import io.halcyon.sql.engine.transaction.EngineTransaction;

/// Gives {@link SessionSequences} the catalog, the privileges and the transaction of the attached
/// statement.
record DistributedSequences(
    AttachedStatement statement, SessionSequences sequences, Sequences store)
    implements SequenceAccess {
  @Override
  public long[] nextValues(long oid, int count, boolean inDefault) {
    CatalogSnapshot current = lockSequence(oid);
    EngineTransaction transaction = statement.transaction();
    return sequences.next(
        current,
        oid,
        count,
        caller(inDefault),
        transaction == null ? null : transaction.observedState(),
        statement.inputs(),
        statement::flushInserts);
  }

  @Override
  public long currentValue(long oid, boolean inDefault) {
    return sequences.current(statement.view().snapshot(), oid, caller(inDefault));
  }

  @Override
  public long lastValue(boolean inDefault) {
    return sequences.last(statement.view().snapshot(), caller(inDefault));
  }

  @Override
  public void setValue(long oid, long value, boolean called) {
    statement.flushInserts();
    statement.inputs().preventReplay("it has called setval");
    sequences.set(
        lockSequence(oid), oid, new SequencePosition(value, called), statement.privileges());
  }

  @Override
  public SequencePosition position(long oid) {
    statement.flushInserts();
    return sequences.position(statement.view().snapshot(), oid);
  }

  @Override
  public void place(SequenceDescriptor sequence, SequencePosition position) {
    store.set(sequence, position.last(), position.called());
  }

  @Override
  public void forgetValues() {
    sequences.forget();
  }

  private SequenceCaller caller(boolean inDefault) {
    EngineTransaction transaction = statement.transaction();
    return new SequenceCaller(
        statement.privileges(),
        inDefault,
        table -> transaction != null && transaction.statementStack().modifies(table),
        transaction == null ? 0 : transaction.statementStack().innermostFunction());
  }

  /// Waits for DDL on a sequence, and returns a catalog with its current definition.
  private CatalogSnapshot lockSequence(long oid) {
    CatalogSnapshot seen = statement.view().snapshot();
    EngineTransaction transaction = statement.transaction();
    return transaction == null ? seen : transaction.lockSequenceShared((int) oid);
  }
}
