package io.halcyon.sql.engine;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.context.SessionServices;
import io.halcyon.sql.context.SessionServices.SequencePosition;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.privilege.Authority;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A session's use of sequences: its rights, and the values that it took last. See {@link
/// SessionServices} for what each method means. Owned by the session's thread.
final class SessionSequences {
  private final StoredEngine engine;
  private final BooleanSupplier readOnly;
  private final Runnable waiting;
  private final Map<Integer, Long> taken = new HashMap<>();
  private final SequenceReserves reserves;
  // The id of the sequence that `nextval` was last called for.
  private @Nullable Integer last;

  /// @param readOnly whether the transaction under way is
  /// @param waiting called now and then while values are waited for; may throw
  SessionSequences(StoredEngine engine, BooleanSupplier readOnly, Runnable waiting) {
    this.engine = engine;
    this.readOnly = readOnly;
    this.waiting = waiting;
    this.reserves = new SequenceReserves(engine.sequences());
  }

  SequenceReserves reserves() {
    return reserves;
  }

  private static SequenceDescriptor sequence(CatalogSnapshot catalog, long oid) {
    Descriptor found = catalog.find((int) oid);
    if (found instanceof SequenceDescriptor sequence) {
      return sequence;
    }
    if (found == null) {
      throw new SqlError(SqlState.UNDEFINED_TABLE, "could not open relation with OID " + oid);
    }
    throw new SqlError(
        SqlState.WRONG_OBJECT_TYPE, "\"%s\" is not a sequence".formatted(found.name()));
  }

  /// @param known as of {@link SequenceReserves#next}
  long[] next(
      CatalogSnapshot catalog,
      long oid,
      int count,
      @Nullable Authority rights,
      SequenceReserves.@Nullable Knowledge known) {
    SequenceDescriptor sequence = sequence(catalog, oid);
    requireWritable(sequence, "nextval()");
    if (rights != null) {
      requireUse(sequence, rights);
    }
    return reserves.next(
        sequence,
        count,
        known,
        waiting,
        value -> {
          taken.put(sequence.id(), value);
          last = sequence.id();
        });
  }

  private void requireWritable(SequenceDescriptor sequence, String function) {
    if (readOnly.getAsBoolean() && !SchemaDescriptor.isTemporary(sequence)) {
      throw WriteAccess.refused(function);
    }
  }

  private static void requireUse(SequenceDescriptor sequence, Authority rights) {
    // Who may insert rows takes the numbers that they need.
    boolean ofTable =
        sequence.ownerTable() != 0
            && rights.mayOnAnyColumn(Privilege.INSERT, sequence.ownerTable());
    if (!ofTable && !rights.may(Privilege.UPDATE, sequence.id())) {
      rights.require(Privilege.USAGE, sequence.id());
    }
  }

  long current(CatalogSnapshot catalog, long oid) {
    SequenceDescriptor sequence = sequence(catalog, oid);
    Long value = taken.get(sequence.id());
    if (value == null) {
      throw new SqlError(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          "currval of sequence \"%s\" is not yet defined in this session"
              .formatted(sequence.name()));
    }
    return value;
  }

  SequencePosition position(CatalogSnapshot catalog, long oid) {
    reserves.giveBack();
    return engine.sequences().position(sequence(catalog, oid));
  }

  void forget() {
    taken.clear();
    last = null;
  }

  long last(CatalogSnapshot catalog) {
    Long value = last == null || catalog.find(last) == null ? null : taken.get(last);
    if (value == null) {
      throw new SqlError(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, "lastval is not yet defined in this session");
    }
    return value;
  }

  void set(CatalogSnapshot catalog, long oid, SequencePosition to, @Nullable Authority rights) {
    SequenceDescriptor sequence = sequence(catalog, oid);
    requireWritable(sequence, "setval()");
    if (rights != null) {
      rights.require(Privilege.UPDATE, sequence.id());
    }
    reserves.giveBack();
    engine.sequences().set(sequence, to.last(), to.called());
    if (to.called()) {
      taken.put(sequence.id(), to.last());
    }
  }
}
