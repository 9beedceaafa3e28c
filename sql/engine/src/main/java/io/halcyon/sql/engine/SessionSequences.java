package io.halcyon.sql.engine;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ColumnDescriptor.Generated;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionServices;
import io.halcyon.sql.context.SessionServices.SequencePosition;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.privilege.Authority;
import io.halcyon.sql.system.InquiredRelation;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// A session's access to sequences: privilege checks, and the state of `currval` and `lastval`. See
/// {@link SessionServices} for the meaning of each method. Owned by the session's thread.
final class SessionSequences {
  private final StoredEngine engine;
  private final BooleanSupplier readOnly;
  private final Runnable waiting;
  private final Map<Integer, Long> taken = new HashMap<>();
  private final SequenceReserves reserves;
  // The id of the sequence that `nextval` was last called for.
  private @Nullable Integer last;

  /// @param readOnly whether the current transaction is read-only
  /// @param waiting called periodically while waiting for values; may throw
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
    if (catalog.find((int) oid) instanceof SequenceDescriptor sequence) {
      return sequence;
    }
    InquiredRelation other = InquiredRelation.find(oid, catalog);
    throw other == null
        ? new SqlError(SqlState.UNDEFINED_TABLE, "could not open relation with OID " + oid)
        : other.notASequence();
  }

  /// @param changes tests whether the current statement modifies a table
  /// @param known as in {@link SequenceReserves#next}
  long[] next(
      CatalogSnapshot catalog,
      long oid,
      int count,
      @Nullable Authority rights,
      IntPredicate changes,
      SequenceReserves.@Nullable Knowledge known) {
    SequenceDescriptor sequence = sequence(catalog, oid);
    // An identity column needs only the privilege to write the column, which may be that of a
    // view's owner.
    if (rights != null
        && !mayUse(sequence, rights, Privilege.UPDATE)
        && !(isOfIdentity(sequence, catalog) && changes.test(sequence.ownerTable()))) {
      rights.require(Privilege.USAGE, sequence.id());
    }
    requireWritable(sequence, "nextval()");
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

  /// A user who may insert into a table has `USAGE` on the table's sequences.
  ///
  /// @param instead a privilege that suffices in place of `USAGE`
  private static boolean mayUse(SequenceDescriptor sequence, Authority rights, Privilege instead) {
    return rights.may(Privilege.USAGE, sequence.id())
        || rights.may(instead, sequence.id())
        || (sequence.ownerTable() != 0
            && rights.mayOnAnyColumn(Privilege.INSERT, sequence.ownerTable()));
  }

  private static boolean isOfIdentity(SequenceDescriptor sequence, CatalogSnapshot catalog) {
    if (!(catalog.find(sequence.ownerTable()) instanceof TableDescriptor table)) {
      return false;
    }
    Generated generated = table.columnById(sequence.ownerColumn()).generated();
    return generated == Generated.IDENTITY_ALWAYS || generated == Generated.IDENTITY_BY_DEFAULT;
  }

  private static void requireReadable(SequenceDescriptor sequence, @Nullable Authority rights) {
    if (rights != null && !mayUse(sequence, rights, Privilege.SELECT)) {
      rights.require(Privilege.USAGE, sequence.id());
    }
  }

  long current(CatalogSnapshot catalog, long oid, @Nullable Authority rights) {
    SequenceDescriptor sequence = sequence(catalog, oid);
    requireReadable(sequence, rights);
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

  long last(CatalogSnapshot catalog, @Nullable Authority rights) {
    Long value = last == null ? null : taken.get(last);
    if (last == null
        || value == null
        || !(catalog.find(last) instanceof SequenceDescriptor sequence)) {
      throw new SqlError(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, "lastval is not yet defined in this session");
    }
    requireReadable(sequence, rights);
    return value;
  }

  void set(CatalogSnapshot catalog, long oid, SequencePosition to, @Nullable Authority rights) {
    SequenceDescriptor sequence = sequence(catalog, oid);
    if (rights != null) {
      rights.require(Privilege.UPDATE, sequence.id());
    }
    requireWritable(sequence, "setval()");
    reserves.giveBack();
    engine.sequences().set(sequence, to.last(), to.called());
    if (to.called()) {
      taken.put(sequence.id(), to.last());
    }
  }
}
