package io.halcyon.sql.ddl.relation;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Constraint;
import io.halcyon.sql.ast.Constraint.ActionKind;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CheckDescriptor;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.ColumnDescriptor.Generated;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.DefaultObjectNames;
import io.halcyon.sql.ddl.edit.ObjectLookup;
import io.halcyon.sql.ddl.expression.ReferencedColumnFinder;
import io.halcyon.sql.ddl.expression.StoredSql;
import io.halcyon.sql.ddl.index.AccessMethod;
import io.halcyon.sql.ddl.index.CreateIndexExecutor;
import io.halcyon.sql.ddl.index.ExclusionIndexBuilder;
import io.halcyon.sql.ddl.storage.LocalOption;
import io.halcyon.sql.ddl.storage.TablePlacement;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.table.dml.ForeignKeyTypes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Adds constraints to a table descriptor.
public final class ConstraintBuilder {
  private final CatalogEditor editor;
  private TableDescriptor table;

  public ConstraintBuilder(CatalogEditor editor, TableDescriptor table) {
    this.editor = editor;
    this.table = table;
  }

  public TableDescriptor table() {
    return table;
  }

  private Set<String> usedNames() {
    Set<String> taken = new HashSet<>();
    table.indexes().forEach(index -> taken.add(index.name()));
    table.checks().forEach(check -> taken.add(check.name()));
    table.foreignKeys().forEach(key -> taken.add(key.name()));
    return taken;
  }

  private String name(Constraint constraint, List<String> columns, String label) {
    String given = constraint.name();
    if (given == null) {
      return DefaultObjectNames.relation(
          editor.snapshot(), table.schema(), usedNames(), table.name(), columns, label);
    }
    boolean exists = usedNames().contains(given);
    if (exists) {
      throw new SqlError(
          SqlState.DUPLICATE_OBJECT,
          "constraint \"%s\" for relation \"%s\" already exists".formatted(given, table.name()));
    }
    return given;
  }

  private ColumnDescriptor column(String name, Position at) {
    ColumnDescriptor column = table.column(name);
    if (column == null) {
      throw new SqlError(
          SqlState.UNDEFINED_COLUMN,
          "column \"%s\" named in key does not exist".formatted(name),
          at);
    }
    return column;
  }

  /// Gives a new table its primary index, on the primary key or else on a hidden column.
  ///
  /// @param distributeBy the shard key columns; empty for the first column of the primary key
  void addPrimaryKey(List<Constraint> constraints, List<String> distributeBy) {
    Constraint found = null;
    for (Constraint constraint : constraints) {
      if (constraint.body() instanceof Constraint.Key key && key.primary()) {
        if (found != null) {
          throw new SqlError(
              SqlState.INVALID_TABLE_DEFINITION,
              "multiple primary keys for table \"%s\" are not allowed".formatted(table.name()),
              constraint.at());
        }
        found = constraint;
      }
    }
    if (found == null) {
      if (!distributeBy.isEmpty()) {
        throw new SqlError(
                SqlState.INVALID_TABLE_DEFINITION,
                "DISTRIBUTE BY requires a primary key that contains its columns")
            .withHint("Declare a PRIMARY KEY.");
      }
      addHiddenKey();
      return;
    }
    addPrimaryKey(found, (Constraint.Key) found.body(), distributeBy);
  }

  private void addHiddenKey() {
    ColumnDescriptor key = CreateTableExecutor.hiddenKey(table.nextColumn());
    List<ColumnDescriptor> columns = new ArrayList<>(table.columns());
    columns.add(key);
    table = table.withColumns(columns, table.nextColumn() + 1);
    // The user did not ask for this index, so its name is unlikely to collide with a table name.
    String name =
        DefaultObjectNames.relation(
            editor.snapshot(), table.schema(), usedNames(), table.name(), List.of(), "$rows");
    setPrimary(name, false, List.of(part(key)), List.of(), 1, List.of());
  }

  private static IndexDescriptor.Part part(ColumnDescriptor column) {
    return new IndexDescriptor.Part(column.id(), null, 0, false, false);
  }

  private void addPrimaryKey(Constraint constraint, Constraint.Key key, List<String> distributeBy) {
    validateKey(constraint, key);
    List<ColumnDescriptor> columns = new ArrayList<>();
    for (String name : distributeBy) {
      if (!key.columns().contains(name)) {
        throw new SqlError(
            SqlState.INVALID_TABLE_DEFINITION,
            "DISTRIBUTE BY column \"%s\" is not part of the primary key".formatted(name));
      }
      columns.add(column(name, constraint.at()));
    }
    for (String name : key.columns()) {
      ColumnDescriptor column = column(name, constraint.at());
      if (!distributeBy.contains(name)) {
        if (columns.contains(column)) {
          throw new SqlError(
              SqlState.DUPLICATE_COLUMN,
              "column \"%s\" appears twice in primary key constraint".formatted(name),
              constraint.at());
        }
        columns.add(column);
      }
    }
    List<ColumnDescriptor> written =
        Lists.map(key.columns(), each -> column(each, constraint.at()));
    String name = name(constraint, List.of(), "pkey");
    for (ColumnDescriptor column : columns) {
      table = table.changing(column.id(), known -> known.withNotNull(true));
    }
    setPrimary(
        name,
        true,
        columns.stream().map(ConstraintBuilder::part).toList(),
        included(constraint, key),
        Math.max(1, distributeBy.size()),
        written.equals(columns) ? List.of() : Lists.map(written, ColumnDescriptor::id));
  }

  private List<Integer> included(Constraint constraint, Constraint.Key key) {
    return Lists.map(key.parameters().include(), name -> column(name, constraint.at()).id());
  }

  private void setPrimary(
      String name,
      boolean constraint,
      List<IndexDescriptor.Part> parts,
      List<Integer> include,
      int distribution,
      List<Integer> declared) {
    IndexDescriptor primary =
        new IndexDescriptor(
            editor.newId(),
            IndexDescriptor.PRIMARY,
            name,
            true,
            constraint,
            false,
            parts,
            include,
            null,
            0,
            distribution,
            IndexDescriptor.State.PUBLIC,
            null,
            0,
            false,
            false,
            declared,
            false,
            null);
    List<IndexDescriptor> indexes = new ArrayList<>(table.indexes());
    indexes.addFirst(primary);
    table = table.withIndexes(indexes, table.nextIndex());
    requireKeyTypes(primary);
  }

  private void requireKeyTypes(IndexDescriptor index) {
    CreateIndexExecutor.requireKeyTypes(table, index);
  }

  private void validateKey(Constraint constraint, Constraint.Key key) {
    new TablePlacement(editor).requireOfTable(table, key.parameters(), constraint.at());
    LocalOption.refuseForConstraint(key.parameters());
    AccessMethod.BTREE.requireParameters(key.parameters());
    if (key.index() != null) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED,
          "cannot use an existing index in CREATE TABLE",
          constraint.at());
    }
    requireImmediateIfPrimary(constraint, key);
  }

  static void requireImmediateIfPrimary(Constraint constraint, Constraint.Key key) {
    if (key.primary() && constraint.attributes().mayWait()) {
      throw SqlError.unsupported("a deferrable primary key", constraint.at())
          .withHint(
              "The primary key determines how rows are stored. Declare the columns NOT NULL and"
                  + " UNIQUE DEFERRABLE instead.");
    }
  }

  /// Adds the index of a unique constraint. Ignores other kinds of constraint.
  public void addKey(Constraint constraint) {
    if (!(constraint.body() instanceof Constraint.Key key) || key.primary()) {
      return;
    }
    validateKey(constraint, key);
    List<IndexDescriptor.Part> parts = new ArrayList<>();
    for (String name : key.columns()) {
      parts.add(part(column(name, constraint.at())));
    }
    List<Integer> include = included(constraint, key);
    String name =
        name(
            constraint,
            Stream.concat(key.columns().stream(), key.parameters().include().stream()).toList(),
            "key");
    IndexDescriptor index =
        CreateIndexExecutor.withShardKey(
            table,
            new IndexDescriptor(
                    editor.newId(),
                    table.nextIndex(),
                    name,
                    true,
                    true,
                    key.nullsNotDistinct(),
                    parts,
                    include,
                    null,
                    0,
                    1,
                    IndexDescriptor.State.PUBLIC,
                    null)
                .asConstraint(constraint.attributes().mayWait(), constraint.attributes().waits()));
    requireKeyTypes(index);
    add(index);
  }

  /// Adds the index of an exclusion constraint. Ignores other kinds of constraint.
  public void addExclusion(Constraint constraint) {
    if (constraint.body() instanceof Constraint.Exclusion written) {
      List<String> columns =
          new ArrayList<>(
              Lists.map(written.elements(), each -> CreateIndexExecutor.nameOf(each.element())));
      columns.addAll(written.parameters().include());
      add(
          new ExclusionIndexBuilder(editor, table)
              .index(constraint, written, name(constraint, columns, "excl")));
    }
  }

  private void add(IndexDescriptor index) {
    List<IndexDescriptor> indexes = new ArrayList<>(table.indexes());
    indexes.add(index);
    table = table.withIndexes(indexes, table.nextIndex() + 1);
  }

  /// Adds the check constraints among `constraints`, the named ones first.
  void addChecks(List<Constraint> constraints) {
    for (boolean named : new boolean[] {true, false}) {
      for (Constraint constraint : constraints) {
        if (constraint.body() instanceof Constraint.Check(Expression condition)
            && (constraint.name() != null) == named) {
          addCheck(constraint, condition, true);
        }
      }
    }
  }

  public CheckDescriptor addCheck(Constraint constraint, Expression condition, boolean validated) {
    List<String> columns =
        new ReferencedColumnFinder(table, editor.view()).findInCondition(condition);
    RelationDescriptor relation = table.relation(editor.snapshot().schemaName(table.schema()));
    BoundExpression bound =
        RowExpressions.over(editor.view(), editor.session(), relation).condition(condition);
    String given = constraint.name();
    if (given != null && usedNames().contains(given)) {
      throw new SqlError(
          SqlState.DUPLICATE_OBJECT,
          "constraint \"%s\" for relation \"%s\" already exists".formatted(given, table.name()));
    }
    String name =
        given == null
            ? DefaultObjectNames.constraint(
                usedNames(), table.name(), columns.size() == 1 ? columns : List.of(), "check")
            : given;
    CheckDescriptor check =
        new CheckDescriptor(
            editor.newId(),
            name,
            StoredSql.ofCondition(condition, table, editor.view(), editor.session()),
            validated,
            ids(columns));
    List<CheckDescriptor> checks = new ArrayList<>(table.checks());
    checks.add(check);
    table = table.withChecks(checks);
    return check;
  }

  private List<Integer> ids(List<String> names) {
    List<Integer> ids = new ArrayList<>();
    for (ColumnDescriptor column : table.columns()) {
      if (names.contains(column.name())) {
        ids.add(column.id());
      }
    }
    return ids;
  }

  /// Adds a foreign key. Ignores other kinds of constraint.
  ///
  /// @param validated whether existing rows will be validated
  public void addForeignKey(Constraint constraint, boolean validated) {
    if (!(constraint.body() instanceof Constraint.ForeignKey key)) {
      return;
    }
    TableDescriptor parent = parent(key.table());
    List<ColumnDescriptor> columns =
        key.columns().stream().map(name -> column(name, constraint.at())).toList();
    List<Integer> referenced = referenced(parent, key, constraint.at());
    if (columns.size() != referenced.size()) {
      throw new SqlError(
          SqlState.INVALID_FOREIGN_KEY,
          "number of referencing and referenced columns for foreign key disagree",
          constraint.at());
    }
    String given = constraint.name();
    String name =
        given == null
            ? DefaultObjectNames.constraint(usedNames(), table.name(), key.columns(), "fkey")
            : given;
    if (given != null && usedNames().contains(given)) {
      throw new SqlError(
          SqlState.DUPLICATE_OBJECT,
          "constraint \"%s\" for relation \"%s\" already exists".formatted(given, table.name()));
    }
    for (int i = 0; i < columns.size(); i++) {
      ColumnDescriptor other = parent.columnById(referenced.get(i));
      if (!ForeignKeyTypes.areCompatible(columns.get(i).sqlType(), other.sqlType())) {
        throw incompatibleTypes(columns.get(i), other, name).at(constraint.at());
      }
    }
    requireActionsPossible(key, columns);
    Constraint.Attributes attributes = constraint.attributes();
    ForeignKeyDescriptor created =
        new ForeignKeyDescriptor(
            editor.newId(),
            name,
            columns.stream().map(ColumnDescriptor::id).toList(),
            parent.id(),
            referenced,
            uniqueIndex(parent, referenced, constraint.at()).number(),
            key.match() == Constraint.Match.FULL,
            key.onUpdate().kind(),
            key.onDelete().kind(),
            key.onDelete().columns().stream()
                .map(column -> column(column, constraint.at()).id())
                .toList(),
            attributes.mayWait(),
            attributes.waits(),
            validated,
            false,
            false);
    List<ForeignKeyDescriptor> keys = new ArrayList<>(table.foreignKeys());
    keys.add(created);
    table = table.withForeignKeys(keys);
  }

  /// Rejects a referential action that cannot change the referencing columns, because it would
  /// leave orphan rows.
  private static void requireActionsPossible(
      Constraint.ForeignKey key, List<ColumnDescriptor> columns) {
    for (String name : key.onDelete().columns()) {
      if (!key.columns().contains(name)) {
        throw new SqlError(
            SqlState.INVALID_COLUMN_REFERENCE,
            "column \"%s\" referenced in ON DELETE SET action must be part of foreign key"
                .formatted(name));
      }
    }
    Set<ActionKind> setting = Set.of(ActionKind.SET_NULL, ActionKind.SET_DEFAULT);
    ActionKind update = key.onUpdate().kind();
    boolean onUpdate = update == ActionKind.CASCADE || setting.contains(update);
    if ((onUpdate || setting.contains(key.onDelete().kind()))
        && columns.stream().anyMatch(column -> column.generated() == Generated.STORED)) {
      throw new SqlError(
          SqlState.SYNTAX_ERROR,
          "invalid ON %s action for foreign key constraint containing generated column"
              .formatted(onUpdate ? "UPDATE" : "DELETE"));
    }
  }

  /// Returns the table that a foreign key references.
  private TableDescriptor parent(QualifiedName name) {
    TableDescriptor parent = ObjectLookup.tableOrMaterializedView(editor.view(), name);
    if (parent.materialized() != null) {
      throw new SqlError(
          SqlState.WRONG_OBJECT_TYPE,
          "referenced relation \"%s\" is not a table".formatted(parent.name()));
    }
    if (parent.temporary() != table.temporary()) {
      String kind = table.temporary() ? "temporary" : "permanent";
      throw new SqlError(
          SqlState.INVALID_TABLE_DEFINITION,
          "constraints on %s tables may reference only %s tables".formatted(kind, kind));
    }
    return parent;
  }

  public static SqlError incompatibleTypes(
      ColumnDescriptor column, ColumnDescriptor other, String name) {
    if (column.sqlType().collatable()
        && other.sqlType().collatable()
        && !column.sqlType().equatesLike(other.sqlType())) {
      return SqlError.unsupported(
              "a foreign key between a nondeterministic collation and another one")
          .withHint(
              "Give columns \"%s\" and \"%s\" the same collation."
                  .formatted(column.name(), other.name()));
    }
    if (column.sqlType().category() == other.sqlType().category()) {
      return SqlError.unsupported(
          "a foreign key from a column of type %s to one of type %s"
              .formatted(column.sqlType(), other.sqlType()));
    }
    return new SqlError(
            SqlState.DATATYPE_MISMATCH,
            "foreign key constraint \"%s\" cannot be implemented".formatted(name))
        .withDetail(
            "Key columns \"%s\" and \"%s\" are of incompatible types: %s and %s."
                .formatted(column.name(), other.name(), column.sqlType(), other.sqlType()));
  }

  private static List<Integer> referenced(
      TableDescriptor parent, Constraint.ForeignKey key, Position at) {
    if (key.referenced().isEmpty()) {
      if (!parent.hasPrimaryKey()) {
        throw new SqlError(
            SqlState.UNDEFINED_OBJECT,
            "there is no primary key for referenced table \"%s\"".formatted(parent.name()),
            at);
      }
      return parent.primary().writtenColumns();
    }
    List<Integer> columns = new ArrayList<>();
    for (String name : key.referenced()) {
      ColumnDescriptor column = parent.column(name);
      if (column == null) {
        throw new SqlError(
            SqlState.UNDEFINED_COLUMN,
            "column \"%s\" referenced in foreign key constraint does not exist".formatted(name),
            at);
      }
      columns.add(column.id());
    }
    return columns;
  }

  private static IndexDescriptor uniqueIndex(
      TableDescriptor parent, List<Integer> columns, Position at) {
    @Nullable IndexDescriptor found = null;
    for (IndexDescriptor index : parent.indexes()) {
      boolean fits =
          index.unique()
              && index.isPublic()
              && index.predicate() == null
              && new HashSet<>(index.columns()).equals(new HashSet<>(columns))
              && index.parts().size() == columns.size()
              && index.equatesLikeColumns(parent);
      if (fits && (found == null || found.deferrable())) {
        found = index;
      }
    }
    if (found == null) {
      throw new SqlError(
          SqlState.INVALID_FOREIGN_KEY,
          "there is no unique constraint matching given keys for referenced table \"%s\""
              .formatted(parent.name()),
          at);
    }
    if (found.deferrable()) {
      throw deferrableKeyReferenced(parent);
    }
    return found;
  }

  static SqlError deferrableKeyReferenced(TableDescriptor parent) {
    return new SqlError(
        SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
        "cannot use a deferrable unique constraint for referenced table \"%s\""
            .formatted(parent.name()));
  }
}
