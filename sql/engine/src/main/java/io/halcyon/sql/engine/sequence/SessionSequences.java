package io.halcyon.sql.engine.sequence;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.store.DrawnValue;
import io.halcyon.sql.context.RecordedInputs;
import io.halcyon.sql.context.SequenceAccess;
import io.halcyon.sql.context.SequenceAccess.SequencePosition;
import io.halcyon.sql.context.TransactionId;
import io.halcyon.sql.engine.transaction.InputOrder;
import io.halcyon.sql.engine.transaction.ObservedState;
import io.halcyon.sql.engine.transaction.WriteAccess;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.pgcatalog.schema.RelationArgument;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// A session's access to sequences: privilege checks, and the state of `currval` and `lastval`. See
/// {@link SequenceAccess} for the meaning of each method. Owned by the session's thread.
public final class SessionSequences {
  private final Sequences store;
  private final BooleanSupplier readOnly;
  private final Runnable waiting;
  private final Map<Integer, Long> taken = new HashMap<>();
  private final SequenceReservations reservations;
  private final InputOrder order;
  // The id of the sequence that `nextval` was last called for.
  private @Nullable Integer last;
  // What `taken` and `last` were before the transaction changed them, for its next attempt.
  private final Map<Integer, @Nullable Long> takenBefore = new HashMap<>();
  private @Nullable Integer lastBefore;

  /// @param readOnly whether the current transaction is read-only
  /// @param waiting called periodically while waiting for values; may throw
  public SessionSequences(
      Sequences store, BooleanSupplier readOnly, Runnable waiting, PhysicalClock clock) {
    this.store = store;
    this.readOnly = readOnly;
    this.waiting = waiting;
    this.reservations = new SequenceReservations(store);
    this.order = new InputOrder(sequence -> store.position(sequence).last(), clock);
  }

  public InputOrder order() {
    return order;
  }

  public SequenceReservations reservations() {
    return reservations;
  }

  private static SequenceDescriptor sequence(CatalogSnapshot catalog, long oid) {
    if (catalog.find((int) oid) instanceof SequenceDescriptor sequence) {
      return sequence;
    }
    RelationArgument other = RelationArgument.find(oid, catalog);
    throw other == null
        ? new SqlError(SqlState.UNDEFINED_TABLE, "could not open relation with OID " + oid)
        : other.notASequence();
  }

  /// @param observed as in {@link SequenceReservations#next}
  /// @param beforeRequest as in {@link SequenceReservations#next}
  public long[] next(
      CatalogSnapshot catalog,
      long oid,
      int count,
      SequenceCaller caller,
      @Nullable ObservedState observed,
      RecordedInputs inputs,
      Runnable beforeRequest) {
    SequenceDescriptor sequence = sequence(catalog, oid);
    caller.requireAdvance(sequence, catalog);
    requireWritable(sequence, "nextval()");
    LongConsumer drawn = value -> onDrawn(sequence.id(), value);
    boolean explicit = order.isExplicit(sequence);
    order.beforeDraw(sequence, explicit);
    // A sequence that was restarted has another descriptor, and so gives no value of before.
    long[] values =
        inputs.next(
            sequence,
            count,
            value -> order.mayReuse(sequence, value),
            more -> reservations.next(sequence, more, observed, beforeRequest, waiting, drawn));
    order.onDraw(sequence, values, explicit);
    drawn.accept(values[count - 1]);
    return values;
  }

  /// Returns the transaction's id, which programs use to order rows as they use a sequence's
  /// values.
  ///
  /// @param nowMicros as in {@link Sequences#nextTransactionId}
  public long transactionId(TransactionId id, long nowMicros) {
    SequenceDescriptor counter = SequenceDescriptor.TRANSACTION_IDS;
    order.beforeDraw(counter, true);
    long value =
        id.assign(
            known -> order.mayReuse(counter, known),
            () -> store.nextTransactionId(nowMicros, waiting));
    order.onDraw(counter, new long[] {value}, true);
    return value;
  }

  private void requireWritable(SequenceDescriptor sequence, String function) {
    if (readOnly.getAsBoolean() && !SchemaDescriptor.isTemporary(sequence)) {
      throw WriteAccess.refused(function);
    }
  }

  public long current(CatalogSnapshot catalog, long oid, SequenceCaller caller) {
    SequenceDescriptor sequence = sequence(catalog, oid);
    caller.requireRead(sequence);
    Long value = taken.get(sequence.id());
    if (value == null) {
      throw new SqlError(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          "currval of sequence \"%s\" is not yet defined in this session"
              .formatted(sequence.name()));
    }
    return value;
  }

  public SequencePosition position(CatalogSnapshot catalog, long oid) {
    reservations.returnUnused();
    return store.position(sequence(catalog, oid));
  }

  public void forget() {
    taken.clear();
    last = null;
    // No restart may bring the values back: the session may have another user by then.
    onTransactionEnd();
  }

  /// Sets `currval` and `lastval`.
  public void onDrawn(int sequence, long value) {
    setCurrent(sequence, value);
    last = sequence;
  }

  /// Returns the `currval` of each sequence that has one, that of `lastval` last.
  public List<DrawnValue> drawn(CatalogSnapshot catalog) {
    List<DrawnValue> all = new ArrayList<>();
    taken.forEach((id, value) -> {
      if (catalog.find(id) instanceof SequenceDescriptor sequence) {
        all.add(
            id.equals(last) ? all.size() : 0, new DrawnValue(id, sequence.positionKey(), value));
      }
    });
    return all;
  }

  private void setCurrent(int sequence, long value) {
    Long before = taken.put(sequence, value);
    if (!takenBefore.containsKey(sequence)) {
      takenBefore.put(sequence, before);
    }
  }

  /// Gives `currval` and `lastval` the values that they had when the transaction began.
  public void onRestart() {
    takenBefore.forEach((sequence, before) -> taken.compute(sequence, (_, _) -> before));
    takenBefore.clear();
    last = lastBefore;
  }

  public void onTransactionEnd() {
    takenBefore.clear();
    lastBefore = last;
  }

  public long last(CatalogSnapshot catalog, SequenceCaller caller) {
    Long value = last == null ? null : taken.get(last);
    if (last == null
        || value == null
        || !(catalog.find(last) instanceof SequenceDescriptor sequence)) {
      throw new SqlError(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, "lastval is not yet defined in this session");
    }
    caller.requireRead(sequence);
    return value;
  }

  public void set(
      CatalogSnapshot catalog,
      long oid,
      SequencePosition to,
      @Nullable PrivilegeChecker privileges) {
    SequenceDescriptor sequence = sequence(catalog, oid);
    if (privileges != null) {
      privileges.require(Privilege.UPDATE, sequence.id());
    }
    requireWritable(sequence, "setval()");
    reservations.returnUnused();
    store.set(sequence, to.last(), to.called());
    order.onSetValue(sequence);
    if (to.called()) {
      setCurrent(sequence.id(), to.last());
    }
  }
}
