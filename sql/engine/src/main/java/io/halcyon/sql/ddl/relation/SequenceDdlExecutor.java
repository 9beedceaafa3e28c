package io.halcyon.sql.ddl.relation;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.bind.TypeBinder;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.SequenceDescriptor.Values;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SequenceAccess;
import io.halcyon.sql.context.SkipNotices;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.DdlErrors;
import io.halcyon.sql.ddl.edit.ObjectLookup;
import io.halcyon.sql.ddl.edit.RelationSchemas;
import io.halcyon.sql.ddl.expression.StoredSql;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Executes `CREATE SEQUENCE` and `ALTER SEQUENCE`.
public final class SequenceDdlExecutor {
  private final CatalogEditor editor;

  public SequenceDdlExecutor(CatalogEditor editor) {
    this.editor = editor;
  }

  public String create(TableStatement.CreateSequence create) {
    SchemaDescriptor place =
        new RelationSchemas(editor)
            .schemaForNewRelation(create.name(), create.persistence(), create.ifNotExists());
    if (place != null) {
      Values values = new SequenceOptions(typeOf(create.options())).values(create.options());
      SequenceDescriptor made =
          SequenceDescriptor.of(editor.newId(), place.id(), create.name().last(), values);
      put(withInitialPosition(withOwnedBy(made, create.options()), create.options()));
    }
    return "CREATE SEQUENCE";
  }

  private void put(SequenceDescriptor sequence) {
    editor.transaction().edit().put(sequence);
  }

  private @Nullable SqlType typeOf(List<Option> options) {
    for (Option option : options) {
      if (option.name().equals("as") && option.value() instanceof Option.TypeValue(var name)) {
        return new TypeBinder(editor.view()).bind(name).type();
      }
    }
    return null;
  }

  /// Returns the sequence with the `OWNED BY` option applied.
  private SequenceDescriptor withOwnedBy(SequenceDescriptor sequence, List<Option> options) {
    for (Option option : options) {
      if (option.name().equals("owned by")
          && option.value() instanceof Option.ObjectName(QualifiedName name)) {
        List<String> parts = name.parts();
        if (parts.size() == 1 && parts.getFirst().equals("none")) {
          return sequence.ownedBy(0, 0);
        }
        if (parts.size() == 1) {
          throw new SqlError(SqlState.SYNTAX_ERROR, "invalid OWNED BY option", option.at())
              .withHint("Specify OWNED BY table.column or OWNED BY NONE.");
        }
        TableDescriptor table =
            ObjectLookup.table(
                editor.view(), new QualifiedName(name.at(), parts.subList(0, parts.size() - 1)));
        ColumnDescriptor column = table.column(parts.getLast());
        if (column == null) {
          throw DdlErrors.noColumn(table, parts.getLast());
        }
        requireSameSchema(sequence.schema(), table.schema());
        return sequence.ownedBy(table.id(), column.id());
      }
    }
    return sequence;
  }

  /// Requires a sequence to be in its table's schema. Otherwise one of them could be temporary and
  /// be dropped before the other.
  static void requireSameSchema(int ofSequence, int ofTable) {
    if (ofSequence != ofTable) {
      throw new SqlError(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          "sequence must be in same schema as table it is linked to");
    }
  }

  public String alter(TableStatement.AlterSequence alter) {
    Relation found = editor.view().find(alter.name().parts());
    if (found == null && alter.ifExists()) {
      SkipNotices.skip(DdlErrors.undefinedRelation(alter.name()), editor.session());
      return "ALTER SEQUENCE";
    }
    if (!(found instanceof SequenceDescriptor sequence)) {
      throw found == null
          ? DdlErrors.undefinedRelation(alter.name())
          : new SqlError(
              SqlState.WRONG_OBJECT_TYPE,
              "\"%s\" is not a sequence".formatted(alter.name().last()));
    }
    editor.privilegeChecker().requireOwner(sequence.id());
    SequenceDescriptor altered =
        withOwnedBy(withOptions(sequence, alter.options()), alter.options());
    if (altered.ownerTable() != sequence.ownerTable()
        || altered.ownerColumn() != sequence.ownerColumn()) {
      requireNotIdentitySequence(sequence);
    }
    put(altered);
    return "ALTER SEQUENCE";
  }

  /// Locks the sequence, and returns it with the options applied.
  public SequenceDescriptor withOptions(SequenceDescriptor sequence, List<Option> options) {
    editor.transaction().lockSequenceExclusive(sequence.id());
    SqlType type = typeOf(options);
    SequenceDescriptor typed = type == null ? sequence : retyped(sequence, type);
    SequenceDescriptor changed = typed.giving(new SequenceOptions(typed.values()).values(options));
    for (Option option : options) {
      if (option.name().equals("restart")) {
        Long from = option.value() == null ? null : (Long) SequenceOptions.number(option);
        return restarted(changed, from);
      }
    }
    if ((changed.increment() > 0) != (sequence.increment() > 0)) {
      return withCopiedCounter(changed);
    }
    if (changed.min() > sequence.min() || changed.max() < sequence.max()) {
      requireInBounds(
          changed, editor.session().services().sequences().position(sequence.id()).last());
    }
    if (changed.cycle() && !changed.values().equals(sequence.values())) {
      return withCopiedCounter(changed);
    }
    // A new start value applies at the next restart, even if no value has been used yet.
    return changed.start() == sequence.start()
        ? changed
        : changed.restarted(sequence.position(), sequence.first());
  }

  /// Returns a sequence that continues from a copy of its counter, for a change of its direction or
  /// of where it wraps around. Otherwise the counter could go back, and its values would be issued
  /// again after a rollback, and to other sessions in the meantime.
  private SequenceDescriptor withCopiedCounter(SequenceDescriptor sequence) {
    SequenceAccess sequences = editor.session().services().sequences();
    SequenceAccess.SequencePosition now = sequences.position(sequence.id());
    SequenceDescriptor moved = restarted(sequence, now.last());
    sequences.place(moved, now);
    return moved;
  }

  /// Returns a new sequence positioned at its start value, or at the `RESTART` value.
  SequenceDescriptor withInitialPosition(SequenceDescriptor sequence, List<Option> options) {
    Long from = null;
    for (Option option : options) {
      if (option.name().equals("restart") && option.value() != null) {
        from = SequenceOptions.number(option);
      }
    }
    return restarted(sequence, from);
  }

  /// Returns a sequence that restarts when the transaction commits.
  ///
  /// @param from the first value; null for the start value
  SequenceDescriptor restarted(SequenceDescriptor sequence, @Nullable Long from) {
    if (from != null) {
      requireInBounds(sequence, from);
    }
    return editor.withNewCounter(sequence, from);
  }

  private static void requireInBounds(SequenceDescriptor sequence, long from) {
    if (from < sequence.min() || from > sequence.max()) {
      boolean low = from < sequence.min();
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE,
          "RESTART value (%d) cannot be %s than %s (%d)"
              .formatted(
                  from,
                  low ? "less" : "greater",
                  low ? "MINVALUE" : "MAXVALUE",
                  low ? sequence.min() : sequence.max()));
    }
  }

  /// Returns the descriptor of a new sequence for a column.
  static SequenceDescriptor of(int id, int place, String name, SqlType type, List<Option> options) {
    return SequenceDescriptor.of(id, place, name, new SequenceOptions(type).values(options));
  }

  /// Returns the sequence with a new type. Bounds that equal the old type's limits become the new
  /// type's limits.
  public static SequenceDescriptor retyped(SequenceDescriptor sequence, SqlType type) {
    SqlType old = Types.byOid(sequence.type());
    long min =
        sequence.min() == SequenceOptions.least(old) ? SequenceOptions.least(type) : sequence.min();
    long max =
        sequence.max() == SequenceOptions.most(old) ? SequenceOptions.most(type) : sequence.max();
    SequenceOptions.requireInRange(min, max, type);
    Values values = sequence.values();
    return sequence.giving(
        new Values(
            type.oid(),
            values.start(),
            values.increment(),
            min,
            max,
            values.cache(),
            values.cycle()));
  }

  /// @throws SqlError if the sequence belongs to an identity column, from which it cannot be
  ///   detached
  private void requireNotIdentitySequence(SequenceDescriptor sequence) {
    if (editor.snapshot().find(sequence.ownerTable()) instanceof TableDescriptor table
        && isIdentitySequenceOf(sequence, table.columnById(sequence.ownerColumn()))) {
      throw new SqlError(
              SqlState.FEATURE_NOT_SUPPORTED, "cannot change ownership of identity sequence")
          .withDetail(
              "Sequence \"%s\" is linked to table \"%s\"."
                  .formatted(sequence.name(), table.name()));
    }
  }

  public static boolean isIdentitySequenceOf(SequenceDescriptor sequence, ColumnDescriptor column) {
    return column.identity() && StoredSql.usesSequence(column, sequence.id());
  }
}
